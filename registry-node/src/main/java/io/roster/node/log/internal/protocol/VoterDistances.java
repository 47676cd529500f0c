package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.core.time.Ticker;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Ping;
import io.roster.node.log.internal.message.LogMessage.Pong;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the voters that would commit much sooner than this one. A voter's <i>distance</i> is the
 * round trip in which it hears from a majority. Thread-safe, so that a ping need not wait for the
 * voter's work or its disk.
 */
public final class VoterDistances {
  /** A smaller gain is not worth an election. */
  private static final long GAIN_NANOS_MIN = 50_000_000L;

  /** A gain must last for so many pings, because a pause or a burst delays a few. */
  private static final int PINGS = 8;

  /** A voter that has given way tells no distance for so many pings, which take a minute. */
  private static final int REST_PINGS = 150;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final NodeName self;
  private final Ticker clock;
  private final LogMessage.Sender sender;
  private final Map<NodeName, Peer> peers = new LinkedHashMap<>();
  private volatile long distanceNanos = UNKNOWN;
  private long tripNanos = UNKNOWN;
  private int restPings;

  private static final class Peer {
    // Both are unknown unless they have arrived since the last ping.
    long tripNanos = UNKNOWN;
    long distanceNanos = UNKNOWN;

    /** How many pings in a row have shown a gain. */
    int gains;
  }

  public VoterDistances(NodeName self, Ticker clock, LogMessage.Sender sender) {
    this.self = self;
    this.clock = clock;
    this.sender = sender;
  }

  /** Peers see the time of a sync as part of the distance, so a slow disk attracts nobody. */
  public void ping(List<NodeName> voters, long syncNanos, boolean givesWay) {
    endRound(voters, syncNanos, givesWay);
    var ping = new Ping(clock.nowNanos());
    peers.keySet().forEach(it -> sender.send(it, ping));
  }

  public void receive(NodeName from, Ping ping) {
    sender.send(from, new Pong(ping.sentNanos(), distanceNanos));
  }

  public synchronized void receive(NodeName from, Pong pong) {
    Peer peer = peers.get(from);
    long trip = clock.nowNanos() - pong.sentNanos();
    // The ping may be from before a restart, and so from another clock.
    if (peer != null && trip >= 0) {
      peer.tripNanos = trip;
      peer.distanceNanos = pong.distanceNanos();
    }
  }

  /** The last round trip to a majority, or {@link Long#MAX_VALUE} if none has answered. */
  public synchronized long tripNanos() {
    return tripNanos;
  }

  public synchronized boolean isNearer(NodeName voter) {
    Peer peer = peers.get(voter);
    return peer != null && peer.gains >= PINGS;
  }

  private synchronized void endRound(List<NodeName> voters, long syncNanos, boolean givesWay) {
    peers.keySet().retainAll(voters);
    voters.stream()
        .filter(it -> !it.equals(self))
        .forEach(it -> peers.computeIfAbsent(it, _ -> new Peer()));
    int needed = (peers.size() + 1) / 2;
    tripNanos =
        peers.values().stream()
            .mapToLong(it -> it.tripNanos)
            .sorted()
            .limit(needed)
            .max()
            .orElse(0);
    for (Peer peer : peers.values()) {
      boolean isGain = tripNanos != UNKNOWN && peer.distanceNanos < tripNanos - GAIN_NANOS_MIN;
      peer.gains = isGain ? Math.min(peer.gains + 1, PINGS) : 0;
      peer.tripNanos = UNKNOWN;
      peer.distanceNanos = UNKNOWN;
    }
    restPings = givesWay ? REST_PINGS : Math.max(0, restPings - 1);
    distanceNanos = tripNanos == UNKNOWN || restPings > 0 ? UNKNOWN : tripNanos + syncNanos;
  }
}
