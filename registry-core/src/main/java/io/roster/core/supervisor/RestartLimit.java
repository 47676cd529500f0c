package io.roster.core.supervisor;

import io.roster.core.internal.pace.Doubling;
import java.time.Duration;

/**
 * How often children may restart within a sliding window, counted over all children. One more
 * restart makes the supervisor exit.
 */
public record RestartLimit(int restarts, Duration window) {

  /** Three restarts in five seconds, as in Elixir (OTP itself defaults to one in five). */
  public static final RestartLimit DEFAULT = new RestartLimit(3, Duration.ofSeconds(5));

  public RestartLimit {
    if (restarts < 0) {
      throw new IllegalArgumentException("expected restarts to be zero or more, got: " + restarts);
    }
    if (!window.isPositive()) {
      throw new IllegalArgumentException("expected window to be positive, got: " + window);
    }
  }

  public static RestartLimit of(int restarts, Duration window) {
    return new RestartLimit(restarts, window);
  }

  /**
   * The delay after consecutive failed starts. It is capped so that a child that cannot start
   * always exceeds the limit.
   */
  public Duration backoffAfter(int failures) {
    if (failures <= 1) {
      return Duration.ZERO;
    }
    Duration longest = window.dividedBy(restarts + 2L);
    Duration doubled = Duration.ofMillis(Doubling.delay(10, Long.MAX_VALUE, failures - 2));
    return doubled.compareTo(longest) < 0 ? doubled : longest;
  }
}
