package io.roster.bench.load;

import io.roster.bench.Harness;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

/** Waits for a state of the cluster that no event announces. */
public final class Polling {

  private static final Duration PAUSE = Duration.ofMillis(10);

  private Polling() {}

  /** Waits until {@code condition} holds, and returns the seconds that it has waited. */
  public static double await(String expected, Callable<Boolean> condition) throws Exception {
    long begun = System.nanoTime();
    while (!condition.call()) {
      if (LoadCluster.since(begun).compareTo(Harness.TIMEOUT) > 0) {
        throw new TimeoutException(
            "expected %s within %d s".formatted(expected, Harness.TIMEOUT.toSeconds()));
      }
      Thread.sleep(PAUSE);
    }
    return LoadCluster.secondsSince(begun);
  }

  /**
   * Tests no position again that has passed, so that waiting takes little from what it measures.
   */
  public static double awaitEach(String expected, int size, IntPredicate passes) throws Exception {
    var position = new AtomicInteger();
    return await(
        expected,
        () -> {
          int next = position.get();
          while (next < size && passes.test(next)) {
            next++;
          }
          position.set(next);
          return next == size;
        });
  }
}
