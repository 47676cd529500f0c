package io.roster.core.internal.carrier;

import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps threads alive that all process systems of a JVM share. Thread-safe. */
public final class CarrierHold implements AutoCloseable {

  private final AtomicBoolean closed = new AtomicBoolean();
  private final Runnable release;

  CarrierHold(Runnable release) {
    this.release = release;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      release.run();
    }
  }
}
