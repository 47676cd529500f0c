package io.roster.net.membership.internal.udp;

import io.roster.net.membership.internal.crypto.Rejection;
import java.time.Duration;
import java.util.Map;

/**
 * Gossip counters since startup, and two gauges. Byte counts include streams and envelopes.
 * Received traffic counts only if it is authentic.
 */
public record GossipStats(
    long datagramsSent,
    long datagramsReceived,
    long bytesSent,
    long bytesReceived,
    long streamsOpened,
    long streamsAccepted,
    Map<Rejection, Long> rejected,
    Detection detection,
    Pauses pauses,
    int suspects,
    int pendingRumors) {

  /** Pings, including repeated and indirect ones, and the Suspected, Refuted and Down events. */
  public record Detection(long pings, long suspicions, long refutations, long ends) {}

  /** Pauses of this process that exceeded the pause tolerance. */
  public record Pauses(long count, Duration total) {}
}
