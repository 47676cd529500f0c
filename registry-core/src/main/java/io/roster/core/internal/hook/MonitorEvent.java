package io.roster.core.internal.hook;

import io.roster.core.process.ProcessSystem;
import java.util.function.BooleanSupplier;

/**
 * An event for {@link ProcessSystem#inform} that its process receives only while the monitor that
 * caused it exists. So any thread can flush a monitor's events, without access to the mailbox.
 *
 * @param isMonitored runs on the receiver's thread and must not block
 */
public record MonitorEvent(Object body, BooleanSupplier isMonitored) {

  public boolean isFlushed() {
    return !isMonitored.getAsBoolean();
  }

  @Override
  public String toString() {
    return body.toString();
  }
}
