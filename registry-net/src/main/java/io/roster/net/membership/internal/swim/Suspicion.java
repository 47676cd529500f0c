package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** One suspicion. Each new accuser shortens its timeout (Lifeguard's dynamic suspicion timeout). */
final class Suspicion {

  private static final long NEVER = Long.MIN_VALUE / 2;

  private final int accusersMax;
  long startedAtNanos;

  long acceptedAtNanos = NEVER;
  long answeredAtNanos = NEVER;

  /** The total delay of this node's timers during the suspicion. */
  long accuserStalledNanos;

  private final SequencedSet<NodeName> accusers = new LinkedHashSet<>();

  /** Accusers are limited because each new one causes a rumor. */
  Suspicion(long startedAtNanos, int accusersMax, List<NodeName> accusers) {
    this.accusersMax = accusersMax;
    this.startedAtNanos = startedAtNanos;
    confirm(accusers);
  }

  /** Adds accusers, which must not include the suspect. Returns whether any was new. */
  boolean confirm(List<NodeName> further) {
    boolean grew = false;
    for (NodeName accuser : further) {
      grew |= accusers.size() < accusersMax && accusers.add(accuser);
    }
    return grew;
  }

  boolean isAccepted() {
    return acceptedAtNanos > NEVER;
  }

  List<NodeName> accusers() {
    return new ArrayList<>(accusers);
  }

  int confirmations() {
    return Math.max(0, accusers.size() - 1);
  }

  /** The timeout reaches its minimum after {@code expected} confirmations. */
  long deadlineNanos(int expected, long minNanos, long maxNanos) {
    if (expected <= 0) {
      return startedAtNanos + minNanos;
    }
    double share = Math.log(confirmations() + 1.0) / Math.log(expected + 1.0);
    long timeout = (long) (maxNanos - (maxNanos - minNanos) * share);
    return startedAtNanos + Math.max(minNanos, timeout);
  }
}
