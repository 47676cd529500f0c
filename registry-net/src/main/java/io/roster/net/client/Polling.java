package io.roster.net.client;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The waits of a program that starts, which are too rare to need a signal. */
final class Polling {
  private static final Duration GAP = Duration.ofMillis(5);

  private Polling() {}

  /** Returns whether the goal was reached before the timeout, and before {@code isOver}. */
  static boolean await(BooleanSupplier goal, BooleanSupplier isOver, Duration timeout)
      throws InterruptedException {
    var spent = Stopwatch.createStarted();
    while (!goal.getAsBoolean()) {
      if (isOver.getAsBoolean() || spent.elapsed().compareTo(timeout) >= 0) {
        return false;
      }
      Thread.sleep(GAP);
    }
    return true;
  }
}
