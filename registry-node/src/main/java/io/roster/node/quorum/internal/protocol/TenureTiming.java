package io.roster.node.quorum.internal.protocol;

import java.time.Duration;

/** The times of a lease. They are constants because all nodes must agree on them. */
public final class TenureTiming {
  /** How often a node asks the voters to renew its lease. */
  public static final Duration RENEW = Duration.ofMillis(250);

  /** How long a node waits for the grants of one request. It ignores later ones. */
  public static final Duration REPLY = Duration.ofSeconds(1);

  /** How long a node holds the quorum after it has sent a request that a majority granted. */
  public static final Duration HOLD = Duration.ofSeconds(3);

  /** How long owners may clean up after {@link #HOLD}, before they are killed. */
  public static final Duration GRACE = Duration.ofMillis(500);

  /**
   * How long a voter counts a lease as running. What remains after {@link #HOLD} and {@link #GRACE}
   * is the margin for late timers and for clocks that run at different rates.
   */
  public static final Duration EXPIRY = Duration.ofMillis(4_500);

  /**
   * A node with many owners needs longer to end them, so it asks for one extension for each so
   * many.
   */
  public static final int OWNERS_PER_EXTENSION = 10_000;

  /** What one extension adds to {@link #EXPIRY}. */
  public static final Duration EXTENSION = Duration.ofMillis(250);

  public static final int EXTENSIONS_MAX = 1_000;

  private TenureTiming() {}
}
