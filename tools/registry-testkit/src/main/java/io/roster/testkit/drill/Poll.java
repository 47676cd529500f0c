package io.roster.testkit.drill;

import io.roster.core.time.Ticker;
import java.time.Duration;

/** Waits for conditions by checking them at an interval. */
public record Poll(Ticker ticker, Duration interval) {

  @FunctionalInterface
  public interface Check<E extends Exception> {
    boolean holds() throws E, InterruptedException;
  }

  public static Poll everyMillis(long millis) {
    return new Poll(Ticker.SYSTEM, Duration.ofMillis(millis));
  }

  /** Returns false on timeout. */
  public <E extends Exception> boolean until(Duration timeout, Check<E> condition)
      throws E, InterruptedException {
    long deadline = ticker.nowNanos() + timeout.toNanos();
    while (!condition.holds()) {
      if (ticker.nowNanos() - deadline >= 0) {
        return false;
      }
      Thread.sleep(interval);
    }
    return true;
  }
}
