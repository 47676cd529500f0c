package io.roster.net.options;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * Intervals and timeouts of connections.
 *
 * @param heartbeat the heartbeat interval of nodes; clients use a quarter of it
 * @param missedHeartbeatsMax how many intervals without input are tolerated. Intervals that this
 *     node skipped do not count.
 * @param handshake the time that a connection has to authenticate
 * @param redialMin the first delay before a redial; it doubles, with jitter, up to {@code
 *     redialMax}
 */
public record LinkTimes(
    Duration heartbeat,
    int missedHeartbeatsMax,
    Duration handshake,
    Duration redialMin,
    Duration redialMax) {

  public static final LinkTimes DEFAULT =
      new LinkTimes(
          Duration.ofSeconds(1),
          6,
          Duration.ofSeconds(5),
          Duration.ofMillis(100),
          Duration.ofSeconds(3));

  public LinkTimes {
    checkArgument(heartbeat.isPositive() && handshake.isPositive(), "times must be positive");
    checkArgument(missedHeartbeatsMax > 0, "missedHeartbeatsMax must be positive");
    checkArgument(redialMin.isPositive(), "redialMin must be positive");
    checkArgument(redialMax.compareTo(redialMin) >= 0, "redialMax must be at least redialMin");
  }
}
