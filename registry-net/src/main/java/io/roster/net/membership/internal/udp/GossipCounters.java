package io.roster.net.membership.internal.udp;

import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.wire.Packet;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The counters behind {@link GossipStats}. Thread-safe. */
final class GossipCounters {

  final LongAdder datagramsSent = new LongAdder();
  final LongAdder datagramsReceived = new LongAdder();
  final LongAdder bytesSent = new LongAdder();
  final LongAdder bytesReceived = new LongAdder();
  final LongAdder streamsOpened = new LongAdder();
  final LongAdder streamsAccepted = new LongAdder();
  private final LongAdder pings = new LongAdder();
  private final LongAdder suspicions = new LongAdder();
  private final LongAdder refutations = new LongAdder();
  private final LongAdder ends = new LongAdder();
  private final LongAdder pauses = new LongAdder();
  private final LongAdder pausedNanos = new LongAdder();
  private final Map<Rejection, Long> rejected = new ConcurrentHashMap<>();

  void reject(Rejection why) {
    rejected.merge(why, 1L, Long::sum);
  }

  void sent(Packet.Body body) {
    if (body instanceof Packet.Ping) {
      pings.increment();
    }
  }

  void onEvent(MemberEvent event) {
    switch (event) {
      case MemberEvent.Suspected suspected -> suspicions.increment();
      case MemberEvent.Refuted refuted -> refutations.increment();
      case MemberEvent.Down down -> ends.increment();
      case MemberEvent.Up up -> {}
      case MemberEvent.Updated updated -> {}
    }
  }

  void paused(Duration time) {
    pauses.increment();
    pausedNanos.add(time.toNanos());
  }

  GossipStats.Detection detection() {
    return new GossipStats.Detection(pings.sum(), suspicions.sum(), refutations.sum(), ends.sum());
  }

  Map<Rejection, Long> rejected() {
    var counts = new EnumMap<Rejection, Long>(Rejection.class);
    for (Rejection why : Rejection.values()) {
      counts.put(why, rejected.getOrDefault(why, 0L));
    }
    return counts;
  }

  GossipStats stats(int suspects, int pendingRumors) {
    return new GossipStats(
        datagramsSent.sum(),
        datagramsReceived.sum(),
        bytesSent.sum(),
        bytesReceived.sum(),
        streamsOpened.sum(),
        streamsAccepted.sum(),
        rejected(),
        detection(),
        new GossipStats.Pauses(pauses.sum(), Duration.ofNanos(pausedNanos.sum())),
        suspects,
        pendingRumors);
  }
}
