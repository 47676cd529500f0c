package io.roster.bench.load;

import io.roster.bench.Harness;
import io.roster.testkit.drill.Poll;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

/** Waits for a state of the cluster that no event announces. */
public final class Polling {

  private static final Poll POLL = Poll.everyMillis(10);

  private Polling() {}

  /** Waits until {@code condition} holds, and returns the seconds that it has waited. */
  public static double await(String expected, Callable<Boolean> condition) throws Exception {
    long begun = System.nanoTime();
    if (!POLL.until(Harness.TIMEOUT, condition::call)) {
      throw new TimeoutException(
          "expected %s within %d s".formatted(expected, Harness.TIMEOUT.toSeconds()));
    }
    return Harness.secondsSince(begun);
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
