package io.roster.core.internal.hook;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;

/** A {@link NameRegistry} that wakes standby children. They poll any other. */
public interface WatchedNames {

  /**
   * Runs {@code listener} whenever {@code name} has left its holder. It may also run at other
   * times, and need not run for an exit that a monitor reports. It must not block.
   *
   * @return the action that unsubscribes
   */
  Runnable onRelease(ProcessName name, Runnable listener);
}
