package io.roster.demo.replay;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The replay as the client saw it.
 *
 * @param acknowledged the number of acknowledged posts per room
 * @param abandoned the reason for each room whose replay failed
 */
public record ReplayResult(
    Map<String, Integer> acknowledged,
    Map<String, String> abandoned,
    Timing timing,
    Optional<String> changeFailure) {

  /** The percentiles are the latency of a post, including its retries. */
  public record Timing(Duration total, Duration p50, Duration p99, Duration max, long retries) {}

  public int acknowledgedTotal() {
    return acknowledged.values().stream().mapToInt(Integer::intValue).sum();
  }
}
