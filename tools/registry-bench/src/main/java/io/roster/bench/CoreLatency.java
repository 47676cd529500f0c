package io.roster.bench;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures the latency between two cores. On virtual machines it can change fivefold within
 * minutes, which affects every hand-off between threads.
 */
final class CoreLatency {

  private static final int TRIES = 5;
  private static final long TRY_NANOS = 4_000_000;
  private static final int OVER = -1;

  private CoreLatency() {}

  /** The one-way latency: the minimum of several short runs. */
  static long nanos() throws InterruptedException {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < TRIES; i++) {
      least = Math.min(least, once());
    }
    return least;
  }

  private static long once() throws InterruptedException {
    var token = new AtomicInteger();
    Thread other = Thread.ofPlatform().daemon().start(() -> echo(token));
    long begun = System.nanoTime();
    long now = begun;
    int rounds = 0;
    while (now - begun < TRY_NANOS) {
      if (token.compareAndSet(0, 1)) {
        rounds++;
      }
      Thread.onSpinWait();
      now = System.nanoTime();
    }
    token.set(OVER);
    other.join();
    return (now - begun) / (2L * Math.max(1, rounds));
  }

  private static void echo(AtomicInteger token) {
    for (int seen = token.get(); seen != OVER; seen = token.get()) {
      if (seen == 0 || !token.compareAndSet(1, 0)) {
        Thread.onSpinWait();
      }
    }
  }
}
