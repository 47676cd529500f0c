package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The time of the last packet from each member, and its smoothed round trip. */
final class Contacts {

  private static final long NEVER = Long.MIN_VALUE / 2;

  /** So many probes in a row do not lose all their datagrams by chance. */
  private static final int STREAMS_WITHOUT_UDP = 4;

  private static final long DOUBT_NANOS = Duration.ofSeconds(10).toNanos();

  private static final class Contact {
    long receivedAtNanos = NEVER;
    long answeredAtNanos = NEVER;
    long answeredIndirectlyAtNanos = NEVER;
    long roundTripNanos;
    int streamsOnly;
    long troubledAtNanos = NEVER;
  }

  private final Map<NodeName, Contact> byName = new HashMap<>();

  /** When the most recent acknowledged probe was sent. */
  private long lastAskedNanos = NEVER;

  void received(NodeName from, long nowNanos) {
    of(from).receivedAtNanos = nowNanos;
  }

  boolean receivedSince(NodeName name, long sinceNanos) {
    var contact = byName.get(name);
    return contact != null && contact.receivedAtNanos >= sinceNanos;
  }

  void answered(NodeName name, long nowNanos, long tookNanos) {
    var contact = of(name);
    contact.answeredAtNanos = nowNanos;
    contact.streamsOnly = 0;
    lastAskedNanos = Math.max(lastAskedNanos, nowNanos - tookNanos);
    long before = contact.roundTripNanos == 0 ? tookNanos : contact.roundTripNanos;
    contact.roundTripNanos = before - before / 8 + tookNanos / 8;
  }

  /** The pings of a probe have timed out, but its stream was answered. */
  void answeredOverStream(NodeName name, long askedNanos) {
    lastAskedNanos = Math.max(lastAskedNanos, askedNanos);
    if (!lacksUdp(name)) {
      of(name).streamsOnly++;
    }
  }

  /** It has become a suspect, or has returned from a suspicion or a death. */
  void troubled(NodeName name, long nowNanos) {
    of(name).troubledAtNanos = nowNanos;
  }

  /** A member that was just suspected itself may well be the cause of its own failed probes. */
  boolean areDoubtful(List<NodeName> accusers, long nowNanos) {
    var contact = accusers.size() == 1 ? byName.get(accusers.getFirst()) : null;
    return contact != null && nowNanos - contact.troubledAtNanos < DOUBT_NANOS;
  }

  boolean lacksUdp(NodeName name) {
    var contact = byName.get(name);
    return contact != null && contact.streamsOnly >= STREAMS_WITHOUT_UDP;
  }

  boolean answeredSince(NodeName name, long sinceNanos) {
    var contact = byName.get(name);
    return contact != null && contact.answeredAtNanos >= sinceNanos;
  }

  void answeredIndirectly(NodeName name, long nowNanos) {
    of(name).answeredIndirectlyAtNanos = nowNanos;
  }

  /** Whether it has answered through a helper since then, and no packet of its own has followed. */
  boolean answeredOnlyIndirectlySince(NodeName name, long sinceNanos) {
    var contact = byName.get(name);
    return contact != null
        && contact.answeredIndirectlyAtNanos > Math.max(sinceNanos, contact.receivedAtNanos);
  }

  boolean hasAnswerToProbeAfter(long nanos) {
    return lastAskedNanos > nanos;
  }

  Optional<Duration> roundTrip(NodeName name) {
    return Optional.ofNullable(byName.get(name))
        .filter(contact -> contact.roundTripNanos > 0)
        .map(contact -> Duration.ofNanos(contact.roundTripNanos));
  }

  void forget(NodeName name) {
    byName.remove(name);
  }

  private Contact of(NodeName name) {
    return byName.computeIfAbsent(name, absent -> new Contact());
  }
}
