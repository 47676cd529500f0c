package io.roster.core.task;

import java.time.Duration;

/**
 * Options of a {@link TaskStream}.
 *
 * @param ordered whether results keep the order of the inputs
 * @param timeout the time after which each task is killed
 * @param linked whether a failed task also stops a reader that does not trap exits
 */
public record StreamOptions(int concurrencyMax, boolean ordered, Duration timeout, boolean linked) {

  /** As many tasks as processors, in order, five seconds each, linked: Elixir's defaults. */
  public static StreamOptions defaults() {
    return new StreamOptions(
        Runtime.getRuntime().availableProcessors(), true, Duration.ofSeconds(5), true);
  }

  public StreamOptions {
    if (concurrencyMax <= 0) {
      throw new IllegalArgumentException(
          "expected concurrencyMax greater than zero, got: " + concurrencyMax);
    }
    if (timeout.isNegative()) {
      throw new IllegalArgumentException("expected a timeout of zero or more, got: " + timeout);
    }
  }

  public StreamOptions withConcurrencyMax(int concurrencyMax) {
    return new StreamOptions(concurrencyMax, ordered, timeout, linked);
  }

  public StreamOptions unordered() {
    return new StreamOptions(concurrencyMax, false, timeout, linked);
  }

  public StreamOptions withTimeout(Duration timeout) {
    return new StreamOptions(concurrencyMax, ordered, timeout, linked);
  }

  public StreamOptions nolink() {
    return new StreamOptions(concurrencyMax, ordered, timeout, false);
  }
}
