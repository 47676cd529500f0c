package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.Agenda;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The other nodes, their channels, and this node's standing among them. */
final class LeasePeers {
  /** The first link protocols with leases, and with their replication. */
  private static final int LEASES_PROTOCOL = 4;

  private static final int REPLICATION_PROTOCOL = 5;

  final NodeId self;
  final ProtocolLimits limits;
  private final Set<NodeName> voters;
  private final Agenda agenda;
  private final long startNanos;
  private final Map<NodeId, LeaseChannel> channels = new LinkedHashMap<>();
  private final Set<NodeId> members = new TreeSet<>();

  /** The members and linked nodes that do not replicate leases, with their protocols. */
  private final Map<NodeId, Integer> old = new TreeMap<>();

  private final Set<NodeId> linkedOld = new HashSet<>();
  private Set<NodeName> aside = Set.of();
  private long heldUntilNanos = Long.MIN_VALUE;
  private long unlinkedNanos;
  private long returnedNanos = Long.MIN_VALUE;
  private boolean hasMet;

  LeasePeers(NodeId self, Set<NodeName> voters, Agenda agenda, ProtocolLimits limits) {
    this.limits = limits;
    this.self = self;
    this.voters = voters;
    this.agenda = agenda;
    startNanos = agenda.now();
    unlinkedNanos = startNanos;
  }

  /** Returns the new channel, if the peer replicates leases. */
  Optional<LeaseChannel> linkUp(NodeId peer, int protocol) {
    if (hasMet && channels.isEmpty()) {
      returnedNanos = agenda.now();
    }
    hasMet = true;
    if (protocol < REPLICATION_PROTOCOL) {
      old.put(peer, protocol);
      linkedOld.add(peer);
      return Optional.empty();
    }
    old.remove(peer);
    var channel = new LeaseChannel(peer, protocol, limits);
    channels.put(peer, channel);
    return Optional.of(channel);
  }

  void linkDown(NodeId peer) {
    if (channels.remove(peer) != null) {
      unlinkedNanos = agenda.now();
    }
    linkedOld.remove(peer);
    forgetIfGone(peer);
  }

  void member(NodeId peer, boolean isUp) {
    if (isUp) {
      unlinkedNanos = agenda.now();
    }
    var _ = isUp ? members.add(peer) : members.remove(peer);
    forgetIfGone(peer);
  }

  private void forgetIfGone(NodeId peer) {
    if (!isAlive(peer)) {
      old.remove(peer);
    }
  }

  void holdsQuorumUntil(long nanos) {
    heldUntilNanos = nanos;
  }

  void setAside(Set<NodeName> nodes) {
    aside = nodes;
  }

  boolean isAside(NodeId node) {
    return aside.contains(node.name());
  }

  /** Whether this node is set aside, and can leave the leases of failed hosts to another. */
  boolean isSick() {
    return isAside(self) && !channels.isEmpty();
  }

  LeaseMode mode() {
    if (voters.isEmpty()) {
      return old.isEmpty() ? LeaseMode.AVAILABLE : LeaseMode.MIXED_AVAILABLE;
    }
    return old.isEmpty() ? LeaseMode.QUORUM : LeaseMode.MIXED_QUORUM;
  }

  boolean isVoter(NodeId node) {
    return voters.contains(node.name());
  }

  boolean isMajority(long votes) {
    return 2 * votes > voters.size();
  }

  /** Always true without voters. */
  boolean holdsQuorum() {
    return voters.isEmpty() || agenda.now() < heldUntilNanos;
  }

  boolean isAlive(NodeId node) {
    return members.contains(node) || isLinked(node);
  }

  boolean isLinked(NodeId node) {
    return channels.containsKey(node) || linkedOld.contains(node);
  }

  boolean isOld(NodeId node) {
    return old.containsKey(node);
  }

  /** The older nodes that can host leases. */
  List<NodeId> oldHosts() {
    return old.keySet().stream()
        .filter(node -> old.getOrDefault(node, 0) >= LEASES_PROTOCOL)
        .toList();
  }

  /** The members that are not known to be old. */
  Stream<NodeId> replicas() {
    return members.stream().filter(node -> !isOld(node));
  }

  /**
   * Whether a member has just joined or lost its link, so that its link or its death is near. Only
   * a node that lacks the {@code replies} of a majority waits for that, because it may be the one
   * that was away.
   */
  boolean awaitsLink(int replies) {
    return agenda.now() - unlinkedNanos < LeaseTimes.LINK_WAIT
        && 2L * (replies + 1) <= replicas().count() + 1
        && !replicas().allMatch(this::isLinked);
  }

  /**
   * Whether it had lost all links until a moment ago, so that more of them may be about to return.
   */
  boolean hasJustReturned() {
    return agenda.now() - LeaseTimes.RETURN_WAIT < returnedNanos;
  }

  boolean mayBeJoining() {
    return !hasMet && agenda.now() - startNanos < LeaseTimes.JOIN_WAIT;
  }

  /** Whether a voter that has just started has what it can get from the others. */
  boolean hasReachableRecords() {
    long votes =
        1
            + Stream.concat(channels.keySet().stream(), linkedOld.stream())
                .filter(this::isVoter)
                .count();
    long nanos = agenda.now() - startNanos;
    boolean hasWaited = holdsQuorum() || nanos >= LeaseTimes.QUORUM_WAIT;
    // Another node may need this voter for a majority that this one does not reach.
    boolean hasSources = isMajority(votes) || (votes > 1 && nanos >= LeaseTimes.JOIN_WAIT);
    return hasWaited && hasSources && channels().stream().allMatch(it -> it.isSynced);
  }

  /** This node's place in an order of the members that differs for each lease. */
  int rank(LeaseKey key) {
    int lower = (int) members.stream().filter(node -> node.compareTo(self) < 0).count();
    return Math.floorMod(lower + key.low(), members.size() + 1);
  }

  Collection<LeaseChannel> channels() {
    return channels.values();
  }

  Optional<LeaseChannel> channel(NodeId peer) {
    return Optional.ofNullable(channels.get(peer));
  }

  /** Drops the message if there is no channel. The next one begins with all records. */
  void send(NodeId peer, LeaseMessage message) {
    channel(peer).ifPresent(channel -> channel.add(message));
  }

  void broadcast(LeaseMessage message) {
    channels.values().forEach(channel -> channel.add(message));
  }
}
