package io.roster.node.hazelcast.internal.faults;

import io.roster.core.time.Ticker;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Finds steps of the time of day, by comparing it with the monotonic clock. Thread-safe. */
final class ClockSteps {

  /** Far below Hazelcast's timeouts. Smaller steps add up until they reach it. */
  static final long STEP_MILLIS_MIN = 100;

  private final Ticker ticker;
  private final LongSupplier timeOfDay;
  private final LongConsumer onStep;
  private volatile long offsetMillis;

  ClockSteps(Ticker ticker, LongSupplier timeOfDay, LongConsumer onStep) {
    this.ticker = ticker;
    this.timeOfDay = timeOfDay;
    this.onStep = onStep;
    this.offsetMillis = exactOffset();
  }

  /** Reports each step once, and returns only after that. */
  void check() {
    if (Math.abs(timeOfDay.getAsLong() - millis() - offsetMillis) >= STEP_MILLIS_MIN) {
      report();
    }
  }

  private synchronized void report() {
    long offset = exactOffset();
    if (Math.abs(offset - offsetMillis) >= STEP_MILLIS_MIN) {
      onStep.accept(offset - offsetMillis);
      offsetMillis = offset;
    }
  }

  /** A pause between reading the two clocks would look like a step. */
  private long exactOffset() {
    while (true) {
      long before = millis();
      long offset = timeOfDay.getAsLong() - before;
      if (millis() - before < STEP_MILLIS_MIN / 4) {
        return offset;
      }
    }
  }

  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(ticker.nowNanos());
  }
}
