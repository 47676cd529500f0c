package io.roster.bench.load;

import io.roster.bench.Harness;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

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
}
