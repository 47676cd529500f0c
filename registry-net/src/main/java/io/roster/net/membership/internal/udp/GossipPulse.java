package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The local health score (zero is healthy) and the smoothed round trip to each probed member. */
public record GossipPulse(int localHealth, Map<NodeName, Duration> roundTrips) {

  static final GossipPulse NONE = new GossipPulse(0, Map.of());

  public GossipPulse {
    roundTrips = Map.copyOf(roundTrips);
  }

  public Optional<Duration> roundTrip(NodeName name) {
    return Optional.ofNullable(roundTrips.get(name));
  }
}
