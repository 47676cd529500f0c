package io.roster.node.leases.internal;

import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Gives long lists half of the cores, so that a crowd of them delays no renewal. Thread-safe. */
final class ListTurns {
  static final int OF_NODE = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  private final Semaphore free;

  ListTurns(int count) {
    free = new Semaphore(count, true);
  }

  /** Waits behind the earlier callers, and then runs {@code work}. */
  <T> T take(Supplier<T> work) {
    free.acquireUninterruptibly();
    try {
      return work.get();
    } finally {
      free.release();
    }
  }
}
