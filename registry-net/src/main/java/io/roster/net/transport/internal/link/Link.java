package io.roster.net.transport.internal.link;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.LinkMessage.Route;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The connections to one incarnation of a peer. Outside this package it is only a handle. */
public final class Link {

  /** A handle for an authenticated connection. */
  public interface Connection {}

  enum State {
    CONNECTING,
    HANDSHAKING,
    UP,
    CLOSING
  }

  final long id;
  final boolean isOutbound;
  final int laneCount;
  final SortedMap<Integer, Connection> lanes = new TreeMap<>();

  /** Relayed connections that shortcuts have replaced. They may still deliver frames. */
  final List<Connection> replaced = new ArrayList<>();

  private final Route route;
  private final int[] missedHeartbeats;
  NodeId peer;
  State state;
  boolean wasUp;
  boolean isDiallingShortcut;

  Link(long id, boolean isOutbound, NodeId peer, int laneCount, Route route) {
    this.id = id;
    this.isOutbound = isOutbound;
    this.peer = peer;
    this.laneCount = laneCount;
    this.route = route;
    missedHeartbeats = new int[laneCount];
    state = isOutbound ? State.CONNECTING : State.HANDSHAKING;
  }

  /** The dialled incarnation until the control lane is connected, then the one that replied. */
  public NodeId peer() {
    return peer;
  }

  boolean isOpening() {
    return state == State.CONNECTING || state == State.HANDSHAKING;
  }

  /** Returns false if the link has no use for the connection. */
  boolean add(NodeId from, int lane, Connection connection) {
    return isOpening()
        && peer.equals(from)
        && lane < laneCount
        && lanes.putIfAbsent(lane, connection) == null;
  }

  List<Connection> connections() {
    return List.copyOf(lanes.values());
  }

  /** The relay, as long as any lane uses it. */
  Optional<NodeName> relay() {
    return route instanceof Route.Via(NodeName relay) && replaced.size() < laneCount
        ? Optional.of(relay)
        : Optional.empty();
  }

  /** Shortcuts replace the lanes in order. */
  boolean needsShortcut(int lane) {
    return state == State.UP && relay().isPresent() && lane == replaced.size();
  }

  /** Counts one heartbeat interval. Returns the longest silence of any lane, in intervals. */
  int countSilence(Set<Connection> silent) {
    lanes.forEach(
        (lane, connection) ->
            missedHeartbeats[lane] = silent.contains(connection) ? missedHeartbeats[lane] + 1 : 0);
    return Arrays.stream(missedHeartbeats).max().orElseThrow();
  }

  @Override
  public String toString() {
    return (isOutbound ? "link to " : "link from ")
        + peer
        + relay().map(relay -> " via " + relay).orElse("");
  }
}
