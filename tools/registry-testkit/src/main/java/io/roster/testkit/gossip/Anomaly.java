package io.roster.testkit.gossip;

import java.time.Duration;

/**
 * The cycle of a slow node, as in the Lifeguard paper: its traffic is {@code blocked} while its
 * clock advances, and then it {@code runs} normally.
 */
public record Anomaly(Duration blocked, Duration runs) {

  /** Blocked for longer than any suspicion timeout. */
  public static final Anomaly LONG = new Anomaly(Duration.ofMillis(16_384), Duration.ofMillis(64));

  public Anomaly {
    if (!blocked.isPositive() || !runs.isPositive()) {
      throw new IllegalArgumentException(
          "expected positive times, got: blocked %s, runs %s".formatted(blocked, runs));
    }
  }
}
