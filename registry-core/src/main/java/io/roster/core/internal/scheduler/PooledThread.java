package io.roster.core.internal.scheduler;

import java.util.concurrent.locks.LockSupport;

/** A reusable virtual thread that parks while it has no work. */
abstract class PooledThread extends ThreadContext implements Runnable {

  private volatile boolean awake;

  @Override
  public final void run() {
    bindWhile(this::serve);
    // A carrier's queue may refer to this thread long after the application has closed the system.
    Thread.currentThread().setContextClassLoader(null);
  }

  abstract void serve();

  /** Call it before publishing this thread as idle, or a wake-up can be lost. */
  final void prepareToPark() {
    awake = false;
  }

  final void wake() {
    awake = true;
    LockSupport.unpark(thread());
  }

  final void awaitWake() {
    while (!awake) {
      LockSupport.park(this);
      // A late interrupt for the previous work would make every park return immediately.
      Thread.interrupted();
    }
  }
}
