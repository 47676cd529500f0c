package io.roster.node.health.internal.protocol;

/** The bytes per second on the link to one peer, as a moving average. */
final class LinkTraffic {
  private final double spanNanos;
  private long total;
  private long rate;
  private long at;

  LinkTraffic(long spanNanos, long now) {
    this.spanNanos = (double) spanNanos;
    at = now;
  }

  /** {@code bytes} is a total, which starts again with each link. */
  void update(long bytes, long now) {
    long added = bytes < total ? bytes : bytes - total;
    rate = rate(now) + Math.round(added * 1e9 / spanNanos);
    total = bytes;
    at = now;
  }

  long rate(long now) {
    return Math.round(rate * StrictMath.exp((at - now) / spanNanos));
  }
}
