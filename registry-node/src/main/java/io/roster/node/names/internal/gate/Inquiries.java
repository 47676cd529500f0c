package io.roster.node.names.internal.gate;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.quorum.internal.protocol.GateInput;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides whom a registration asks, and whose replies it needs. */
final class Inquiries {
  /** {@code staleTicket} is the last from before this node learned of the era. */
  private record Era(NodeId node, long number, long staleTicket) {}

  private final NodeId self;
  private final Set<NodeName> voters;
  private final Interests interests;
  private final GateOutbox outbox;
  private final Set<NodeId> linkedVoters = new LinkedHashSet<>();
  private final Map<NodeName, Era> eras = new HashMap<>();
  private Set<NodeId> holders = Set.of();

  /** When the round that found the holders was sent. */
  private long roundNanos;

  /** They ignore the voters' lists, so only a question tells them of a rival. */
  private Set<NodeId> older = Set.of();

  /** The nodes that have been skippable, until gossip reports their end. */
  private final Set<NodeId> gated = new HashSet<>();

  Inquiries(NodeId self, Set<NodeName> voters, Interests interests, GateOutbox outbox) {
    this.self = self;
    this.voters = voters;
    this.interests = interests;
    this.outbox = outbox;
  }

  void setLinked(NodeId peer, boolean isLinked) {
    if (voters.contains(peer.name())) {
      var _ = isLinked ? linkedVoters.add(peer) : linkedVoters.remove(peer);
    }
  }

  List<NodeId> linkedVoters() {
    return List.copyOf(linkedVoters);
  }

  /** Returns whether the holders have changed, or what is known of their releases. */
  boolean follow(GateInput.Held tenure) {
    Set<NodeId> nextOlder =
        Sets.difference(tenure.otherHolders(), tenure.skippable()).immutableCopy();
    boolean isChanged = !holders.equals(tenure.otherHolders()) || !older.equals(nextOlder);
    gated.addAll(Sets.difference(tenure.skippable(), Sets.difference(holders, older)));
    holders = tenure.otherHolders();
    older = nextOlder;
    roundNanos = tenure.untilNanos() - TenureTiming.HOLD.toNanos();
    return isChanged;
  }

  /**
   * In a new era, a node has stopped listing a rival that may have granted the name to a client's
   * lease. A majority has that reservation by now, but earlier replies can lack it.
   */
  void followEra(NodeId node, long number, long lastTicket) {
    Era known = eras.get(node.name());
    if (known == null || known.number != number || !known.node.equals(node)) {
      eras.put(node.name(), new Era(node, number, lastTicket));
    }
  }

  /** Whether the registration began before the present era of {@code node} was known. */
  boolean isStale(Applicant applicant, NodeId node) {
    Era era = eras.get(node.name());
    return era == null || applicant.ticket <= era.staleTicket;
  }

  /** Whether the registrations of {@code node} pass a gate with the same voters. */
  boolean isGated(NodeId node) {
    return gated.contains(node) && !older.contains(node);
  }

  void memberDown(NodeId node) {
    gated.remove(node);
  }

  void askVoters(Applicant applicant) {
    for (NodeId voter : linkedVoters) {
      if (!applicant.replied.contains(voter) || !applicant.votes.clearsAll(voter.name())) {
        askOnce(applicant, voter);
      }
    }
  }

  /** Asks the rivals that have turned up, and returns whether all needed replies are there. */
  boolean proceed(Applicant applicant, boolean mayVote, long nowNanos) {
    if (mayVote && voters.contains(self.name())) {
      applicant.votes.add(self.name(), interests.listed(applicant.name(), self));
    }
    if (applicant.votes.hasMajority()) {
      applicant.votedNanos = Math.min(applicant.votedNanos, nowNanos);
    }
    Set<NodeId> missing = missing(applicant);
    if (applicant.votedNanos < roundNanos) {
      dismissStrangers(applicant, missing);
    }
    missing.forEach(node -> askOnce(applicant, node));
    applicant.awaitsStranger = !holders.containsAll(missing);
    return missing.isEmpty() && applicant.votes.hasMajority();
  }

  /**
   * A voter without a lease forgets nobody. But a round after the votes has omitted these nodes, so
   * the tenures in which they asked are over. Only later votes are sure to have their reservations.
   */
  private void dismissStrangers(Applicant applicant, Set<NodeId> missing) {
    Set<NodeId> strangers = Sets.difference(missing, holders).immutableCopy();
    if (!applicant.omitted.containsAll(strangers)) {
      applicant.omitted = strangers;
      applicant.hasStaleVote = true;
    } else {
      missing.removeAll(strangers);
    }
  }

  /** The nodes that have not replied, and are known not to be skipped. */
  Set<NodeId> missing(Applicant applicant) {
    Votes votes = applicant.votes;
    Set<NodeId> nodes = votes.hasMajority() ? votes.uncleared(holders) : new LinkedHashSet<>();
    nodes.addAll(older);
    // A node that has this one's reply no longer needs the voters to clear it.
    nodes.addAll(interests.seen(applicant.name(), self));
    nodes.removeAll(applicant.replied);
    return nodes;
  }

  private void askOnce(Applicant applicant, NodeId node) {
    if (applicant.asked.add(node)) {
      outbox.ask(node, applicant.question());
    }
  }
}
