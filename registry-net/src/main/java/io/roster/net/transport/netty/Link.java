package io.roster.net.transport.netty;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.Lane.Control;
import io.roster.net.transport.Lane.Data;
import io.roster.net.transport.netty.OfferRule.Present;
import io.roster.net.transport.netty.OfferRule.Stage;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one start of a peer. What is not marked otherwise is confined to the table's
 * thread; {@link #lane} may be asked by any thread once the link is up.
 */
final class Link {

  private final long id;
  private final boolean dialledHere;
  private final Route route;

  /** Replaced as a whole once the link is up. */
  private volatile @Nullable LaneConnection[] lanes;

  /** The relayed connections that shortcuts have replaced, by lane. */
  private final Map<Integer, LaneConnection> replaced = new ConcurrentHashMap<>();

  private final int[] silentBeats;
  private boolean isDiallingShortcut;
  private NodeId peer;
  private State state = State.MAKING;
  private boolean greeted;

  private Link(long id, boolean dialledHere, NodeId peer, int lanes, Route route) {
    this.route = route;
    this.silentBeats = new int[lanes];
    this.id = id;
    this.dialledHere = dialledHere;
    this.peer = peer;
    this.lanes = new LaneConnection[lanes];
  }

  /** A link that this node dials. */
  static Link dialled(long id, NodeId expected, int lanes, Route route) {
    return new Link(id, true, expected, lanes, route);
  }

  /** A link that the peer dialled. */
  static Link taken(long id, NodeId peer, int lanes, Route route) {
    return new Link(id, false, peer, lanes, route);
  }

  long id() {
    return id;
  }

  NodeId peer() {
    return peer;
  }

  /** The start that answered, which may be later than the one that was dialled. */
  void answeredBy(NodeId peer) {
    this.peer = peer;
  }

  int laneCount() {
    return lanes.length;
  }

  boolean dialledHere() {
    return dialledHere;
  }

  State state() {
    return state;
  }

  void enter(State state) {
    this.state = state;
  }

  void greeted() {
    greeted = true;
  }

  /** Adds a lane; false if there is one already or the link is not in the making. */
  boolean add(int index, LaneConnection lane) {
    if (state != State.MAKING || index >= lanes.length || lanes[index] != null) {
      return false;
    }
    lanes[index] = lane;
    return true;
  }

  boolean isComplete() {
    for (LaneConnection lane : lanes) {
      if (lane == null) {
        return false;
      }
    }
    return true;
  }

  /** The node that some of its lanes pass through. Any thread may ask. */
  Optional<NodeName> relay() {
    return route instanceof Route.Via(NodeName relay) && replaced.size() < lanes.length
        ? Optional.of(relay)
        : Optional.empty();
  }

  /**
   * The lane to dial a shortcut for, unless one is being dialled. The end that made the link does
   * it. A node of protocol 1 takes a shortcut for a new link and ends this one; the next is then
   * direct.
   */
  OptionalInt beginShortcut() {
    if (!dialledHere || isDiallingShortcut || relay().isEmpty()) {
      return OptionalInt.empty();
    }
    isDiallingShortcut = true;
    return OptionalInt.of(replaced.size());
  }

  void endShortcut() {
    isDiallingShortcut = false;
  }

  boolean takesShortcut(int index) {
    return state == State.UP
        && relay().isPresent()
        && index == replaced.size()
        && protocol() >= Handshake.PROTOCOL_RELAYS;
  }

  /** Continues a relayed lane on {@code shortcut}. */
  void replace(int index, LaneConnection shortcut) {
    LaneConnection relayed = lane(index);
    relayed.handOverTo(shortcut);
    replaced.put(index, relayed);
    @Nullable LaneConnection[] next = lanes.clone();
    next[index] = shortcut;
    lanes = next;
  }

  /** The connections that may still hand frames on. */
  List<LaneConnection> lanes() {
    var present = new ArrayList<LaneConnection>(replaced.values());
    for (LaneConnection lane : lanes) {
      if (lane != null) {
        present.add(lane);
      }
    }
    return present;
  }

  /** The lane for {@code kind}. Any thread, once the link is up. */
  LaneConnection lane(io.roster.net.transport.Lane kind) {
    int index =
        switch (kind) {
          case Control() -> 0;
          // Serials of one application are often all even or all odd; mixing spreads them.
          case Data(long key) -> 1 + (int) Math.floorMod(mix(key), (long) lanes.length - 1);
        };
    return lane(index);
  }

  private LaneConnection lane(int index) {
    var lane = lanes[index];
    if (lane == null) {
      throw new IllegalStateException("invariant: a link that is up has all its lanes");
    }
    return lane;
  }

  /** The version that both ends speak. Any thread, once the link is up. */
  int protocol() {
    return lane(0).protocol();
  }

  private static long mix(long key) {
    long mixed = key * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> 32);
  }

  /** Sends heartbeats. Returns for how many beats the quietest lane has been silent. */
  int beat() {
    int beating = protocol() >= Handshake.PROTOCOL_RELAYS ? lanes.length : 1;
    int longest = 0;
    for (int index = 0; index < beating; index++) {
      silentBeats[index] = lane(index).takeHeard() ? 0 : silentBeats[index] + 1;
      longest = Math.max(longest, silentBeats[index]);
      lane(index).say(new LinkMessage.Heartbeat());
    }
    return longest;
  }

  /** How this link looks to the rule that judges offers. */
  Optional<Present> present() {
    Stage stage =
        switch (state) {
          case MAKING -> {
            if (!dialledHere) {
              yield Stage.TAKEN;
            }
            yield greeted ? Stage.DIALLED : Stage.UNANSWERED;
          }
          case UP, CLOSING -> dialledHere ? Stage.UP : Stage.TAKEN;
        };
    return Optional.of(new Present(peer, id, stage));
  }

  @Override
  public String toString() {
    return (dialledHere ? "link to " : "link from ")
        + peer
        + relay().map(relay -> " via " + relay).orElse("");
  }

  enum State {
    MAKING,
    UP,
    CLOSING
  }
}
