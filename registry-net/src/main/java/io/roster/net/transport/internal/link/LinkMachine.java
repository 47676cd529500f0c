package io.roster.net.transport.internal.link;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Machine;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.Backoff;
import io.roster.net.transport.internal.link.Link.Connection;
import io.roster.net.transport.internal.link.Link.State;
import io.roster.net.transport.internal.link.LinkEffect.Dial;
import io.roster.net.transport.internal.link.LinkInput.Incoming;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/**
 * Decides when a node dials, accepts, relays and closes links. Frames do not pass through it.
 *
 * <p>There is at most one link per node name. The next one starts only after the previous one has
 * stopped delivering frames, so {@code Up} and {@code Down} alternate.
 *
 * <p>The simulation of this machine does not cover TLS, framing or the order of frames in a switch
 * from a relay. {@code TlsIT} and {@code RelayIT} do.
 *
 * <p>The node with the lower name dials at once, and the other after 250 ms. If the dials cross,
 * that of the lower name wins.
 */
public final class LinkMachine implements Machine<LinkInput, LinkEffect> {

  /** How many relays one connection may pass. */
  public static final int RELAYS_MAX = 4;

  /** How many relays are tried after a failed direct dial. */
  private static final int RELAY_CANDIDATES = 3;

  /**
   * How many first dials, and how many repeated ones, run at a time. A busy node that shares its
   * processor among dozens of handshakes finishes none of them in time, and then starts them all
   * again.
   */
  static final int DIALS_MAX = 4;

  /** The node with the higher name waits this long, so that dials rarely collide. */
  private static final Duration HIGHER_NAME_DELAY = Duration.ofMillis(250);

  /**
   * Doubles with each failure. It starts low because the first SYN after a network failure is often
   * lost, and TCP resends it only after a second.
   */
  private static final Duration FIRST_CONNECT_TIMEOUT = Duration.ofMillis(300);

  private final NodeId self;
  private final int laneCount;
  private final LinkTimes times;
  private final RandomGenerator random;
  private final Map<NodeName, PeerSlot> slots = new LinkedHashMap<>();
  private List<LinkEffect> effects = new ArrayList<>();
  private long now;
  private long heartbeatNanos = NEVER;
  private boolean allowsNewLinks = true;
  private boolean isShuttingDown;

  public LinkMachine(NodeId self, int dataLanes, LinkTimes times, RandomGenerator random) {
    this.self = self;
    this.laneCount = dataLanes + 1;
    this.times = times;
    this.random = random;
  }

  @Override
  public List<LinkEffect> handle(LinkInput input, long nowNanos) {
    now = nowNanos;
    effects = new ArrayList<>();
    switch (input) {
      case LinkInput.Connect target -> connect(target);
      case LinkInput.Admit(var voter) -> slot(voter).admittedIncarnation = voter.incarnation();
      case LinkInput.Forget(var peer) -> forget(peer);
      case LinkInput.Disconnect(var peer, var reason) -> disconnect(peer, reason);
      case LinkInput.Reroute(var peer) -> reroute(peer);
      case LinkInput.StopLinking() -> allowsNewLinks = false;
      case LinkInput.Shutdown() -> {
        allowsNewLinks = false;
        isShuttingDown = true;
        links().forEach(link -> close(link, self + " is closing", false));
      }
      case Incoming incoming -> onIncoming(incoming);
      case LinkInput.HelloSent(var dial) -> {
        if (dial.link().state == State.CONNECTING) {
          dial.link().state = State.HANDSHAKING;
        }
      }
      case LinkInput.DialSucceeded(var dial, var peer, var lane) -> onDialled(dial, peer, lane);
      case LinkInput.DialFailed(var dial, var code, var detail) -> onDialFailed(dial, code, detail);
      case LinkInput.Broken(var link, var reason) -> close(link, reason, false);
      case LinkInput.Closed(var link) -> onClosed(link);
      case LinkInput.Silent(var silent) -> upLinks().forEach(link -> checkSilence(link, silent));
    }
    dialInTurn();
    if (isShuttingDown && links().findAny().isEmpty()) {
      isShuttingDown = false;
      effects.add(new LinkEffect.Terminated());
    }
    return effects;
  }

  @Override
  public List<LinkEffect> tick(long nowNanos) {
    now = nowNanos;
    effects = new ArrayList<>();
    for (var slot : slots.values().stream().filter(each -> each.timerNanos <= now).toList()) {
      slot.timerNanos = NEVER;
      if (slot.link != null) {
        close(slot.link, "not all lanes connected within " + times.handshake(), false);
      } else if (slot.target == null) {
        slots.values().remove(slot);
      } else {
        slot.awaitsTurn = true;
      }
    }
    dialInTurn();
    if (heartbeatNanos <= now) {
      var lanes = upLinks().flatMap(link -> link.connections().stream()).toList();
      // Counted from now, so a pause of this node counts as one interval.
      heartbeatNanos = lanes.isEmpty() ? NEVER : after(times.heartbeat());
      effects.add(new LinkEffect.Heartbeat(lanes));
    }
    return effects;
  }

  @Override
  public long wakeNanos() {
    return slots.values().stream()
        .mapToLong(slot -> slot.timerNanos)
        .reduce(heartbeatNanos, Math::min);
  }

  private void connect(LinkInput.Connect target) {
    var peer = target.peer();
    var slot = slot(peer);
    if (!allowsNewLinks || slot.isStale(peer) || (target.equals(slot.target) && !slot.isDead)) {
      return;
    }
    slot.target = target;
    slot.isDead = false;
    slot.relays.clear();
    slot.newestIncarnation = peer.incarnation();
    slot.failures = 0;
    if (slot.link == null) {
      slot.timerNanos = self.compareTo(peer) > 0 ? after(HIGHER_NAME_DELAY) : now;
    } else if (slot.link.peer.incarnation() < peer.incarnation()) {
      close(slot.link, "the peer has restarted as " + peer, false);
    } else if (slot.link.state == State.CONNECTING) {
      // TCP may wait for seconds before it resends the SYN.
      close(slot.link, "the peer is reachable again", false);
    }
  }

  private void forget(NodeId peer) {
    var slot = slot(peer);
    if (slot.target == null || slot.target.peer().incarnation() <= peer.incarnation()) {
      slot.target = null;
      slot.admittedIncarnation = Long.MAX_VALUE;
      effects.add(new LinkEffect.ClearProblem(peer.name()));
      if (slot.link == null) {
        scheduleRemoval(slot);
      }
    }
    if (slot.link != null && slot.link.peer.incarnation() <= peer.incarnation()) {
      close(slot.link, "the peer was removed", false);
    }
  }

  private void disconnect(NodeId peer, String reason) {
    var slot = slot(peer);
    if (!slot.isStale(peer)) {
      slot.isDead = true;
      slot.relays.clear();
    }
    if (slot.link != null && slot.link.peer.incarnation() <= peer.incarnation()) {
      close(slot.link, reason, true);
    }
  }

  private void reroute(NodeId peer) {
    var slot = slot(peer);
    var link = slot.link;
    if (link != null
        && link.state == State.UP
        && link.peer.equals(peer)
        && link.relay().isEmpty()) {
      close(link, "the peer replies only through other nodes", true);
      slot.relays.addAll(relayCandidates());
    }
  }

  /** Repeated dials have their own turns, because a blocked peer keeps one for seconds. */
  private void dialInTurn() {
    var waiting =
        slots.values().stream()
            .filter(slot -> slot.awaitsTurn)
            .sorted(Comparator.comparingInt(slot -> slot.failures))
            .toList();
    if (waiting.isEmpty()) {
      return;
    }
    var dialling = slots.values().stream().filter(PeerSlot::usesTurn).toList();
    long firsts = dialling.stream().filter(slot -> slot.failures == 0).count();
    long repeats = dialling.size() - firsts;
    for (PeerSlot slot : waiting) {
      var target = slot.target;
      if (slot.link != null || target == null || !allowsNewLinks) {
        slot.awaitsTurn = false;
      } else if (!slot.needsTurn() || (slot.failures == 0 ? firsts++ : repeats++) < DIALS_MAX) {
        slot.awaitsTurn = false;
        slot.timerNanos = NEVER;
        dialLink(slot, target);
      }
    }
  }

  private void dialLink(PeerSlot slot, LinkInput.Connect target) {
    var relay = Optional.ofNullable(slot.relays.poll()).flatMap(this::nextHop);
    Route route = relay.isPresent() ? new Route.Via(relay.get().peer().name()) : new Route.Direct();
    slot.link = new Link(random.nextLong(1, Long.MAX_VALUE), true, target.peer(), laneCount, route);
    dialLane(slot.link, 0, route, relay.orElse(target).address());
  }

  private void dialLane(Link link, int lane, Route route, InetSocketAddress address) {
    var slot = slot(link.peer);
    var timeout =
        route instanceof Route.Shortcut
            ? times.redialMax()
            : Backoff.bound(FIRST_CONNECT_TIMEOUT, times.handshake(), slot.failures);
    var info = new LaneInfo(link.id, lane, link.laneCount, slot.lostLink);
    effects.add(new Dial(link, info, route, address, timeout));
  }

  private void onDialled(Dial dial, NodeId peer, Connection connection) {
    var link = dial.link();
    int lane = dial.info().lane();
    if (dial.route() instanceof Route.Shortcut) {
      link.isDiallingShortcut = false;
      if (link.needsShortcut(lane)) {
        useShortcut(link, lane, connection);
        dialShortcut(link);
      } else {
        effects.add(new LinkEffect.Discard(connection));
      }
      return;
    }
    if (lane == 0) {
      link.peer = peer;
    }
    effects.add(new LinkEffect.Attach(link, connection));
    if (!link.add(peer, lane, connection)) {
      effects.add(new LinkEffect.Discard(connection));
    } else if (lane == 0) {
      for (int next = 1; next < link.laneCount; next++) {
        dialLane(link, next, dial.route(), dial.address());
      }
    } else {
      upIfComplete(link);
    }
  }

  private void onDialFailed(Dial dial, RefusalCode code, String detail) {
    var link = dial.link();
    if (dial.route() instanceof Route.Shortcut) {
      link.isDiallingShortcut = false;
    }
    if (!link.isOpening()) {
      return;
    }
    var level = Level.DEBUG;
    if (code != RefusalCode.CROSSED && dial.route() instanceof Route.Direct) {
      var slot = slot(link.peer);
      effects.add(new LinkEffect.Problem(link.peer.name(), code, detail));
      if (code == RefusalCode.OTHER && !slot.isDead) {
        slot.relays.addAll(relayCandidates());
      }
      // Without the numbers, because each timeout is longer than the last.
      String failure = code + detail.replaceAll("\\d+", "");
      level = slot.lastFailure.equals(failure) ? Level.DEBUG : Level.WARN;
      slot.lastFailure = failure;
    }
    log(level, "no link to " + link.peer + " at " + dial.address() + ": " + detail);
    close(link, detail, false);
  }

  private void onIncoming(Incoming in) {
    var slot = slot(in.peer());
    var link = slot.link;
    int lane = in.info().lane();
    boolean isShortcut = in.route() instanceof Route.Shortcut;
    if (lane == 0 && in.route() instanceof Route.Onward request) {
      relay(in, request);
    } else if (link != null && link.state == State.CLOSING) {
      slot.waiting.add(in);
    } else if (lane == 0 && !isShortcut) {
      onNewLink(slot, in);
    } else if (link == null || link.id != in.info().link()) {
      refuse(in, RefusalCode.CROSSED, "the link of this lane is closed");
    } else if (isShortcut && link.needsShortcut(lane)) {
      effects.add(new LinkEffect.Accept(in.connection()));
      useShortcut(link, lane, in.connection());
    } else if (!isShortcut && !link.isOutbound && link.add(in.peer(), lane, in.connection())) {
      accept(link, in.connection());
    } else {
      refuse(in, RefusalCode.CROSSED, "the link does not need this lane");
    }
  }

  private void onNewLink(PeerSlot slot, Incoming in) {
    var peer = in.peer();
    var current = slot.link;
    if (!allowsNewLinks) {
      refuse(in, RefusalCode.CLOSING, self + " is closing");
    } else if (in.info().lanes() < 2) {
      refuse(in, RefusalCode.MALFORMED, "expected at least 2 lanes, got: " + in.info().lanes());
    } else if (peer.name().equals(self.name())) {
      refuse(in, RefusalCode.SAME_NAME, "expected a node with another name, got: " + peer);
    } else if (slot.isStale(peer) || (current != null && peer.compareTo(current.peer) < 0)) {
      refuse(in, RefusalCode.STALE, "a later incarnation of " + peer + " is known");
    } else if (peer.incarnation() > slot.admittedIncarnation) {
      // A true successor must dial again, and must not take this for a lasting refusal.
      refuse(in, RefusalCode.CROSSED, "gossip still has an earlier voter named " + peer.name());
    } else if (current == null) {
      slot.link = new Link(in.info().link(), false, peer, in.info().lanes(), in.route());
      slot.link.lanes.put(0, in.connection());
      slot.timerNanos = after(times.handshake());
      accept(slot.link, in.connection());
    } else if (replaces(in, current)) {
      close(current, peer + " has opened a new link", false);
      slot.waiting.add(in);
    } else {
      refuse(in, RefusalCode.CROSSED, self + " has already dialled");
    }
  }

  /** Chooses between two links of a pair, so that both nodes keep the same one. */
  private boolean replaces(Incoming in, Link current) {
    // A peer that restarts or dials again has abandoned its previous link.
    if (!in.peer().equals(current.peer) || !current.isOutbound) {
      return true;
    }
    return switch (current.state) {
      case CONNECTING, CLOSING -> true;
      // Simultaneous dials: the lower name wins.
      case HANDSHAKING -> in.peer().compareTo(self) < 0;
      // Unless the peer has lost the current link, it will soon see it come up.
      case UP -> in.info().lostLink().equals(Optional.of(current.id));
    };
  }

  private void accept(Link link, Connection connection) {
    effects.add(new LinkEffect.Attach(link, connection));
    effects.add(new LinkEffect.Accept(connection));
    upIfComplete(link);
  }

  private void refuse(Incoming in, RefusalCode code, String detail) {
    effects.add(new LinkEffect.Refuse(in.connection(), code, detail));
  }

  private void upIfComplete(Link link) {
    if (link.lanes.size() < link.laneCount) {
      return;
    }
    link.state = State.UP;
    link.wasUp = true;
    var slot = slot(link.peer);
    slot.timerNanos = NEVER;
    slot.failures = 0;
    slot.lastFailure = "";
    slot.relays.clear();
    slot.newestIncarnation = Math.max(slot.newestIncarnation, link.peer.incarnation());
    heartbeatNanos = Math.min(heartbeatNanos, after(times.heartbeat()));
    effects.add(new LinkEffect.Publish(link, link.connections(), link.relay()));
    effects.add(new LinkEffect.ClearProblem(link.peer.name()));
    log(Level.INFO, link + " is up");
    effects.add(new LinkEffect.Up(link.peer, link.connections()));
  }

  private void checkSilence(Link link, Set<Connection> silent) {
    int missed = link.countSilence(silent);
    if (missed > times.missedHeartbeatsMax()) {
      close(link, "no heartbeat for " + missed + " intervals of " + times.heartbeat(), true);
    } else {
      dialShortcut(link);
    }
  }

  private void close(Link link, String reason, boolean isAbort) {
    if (link.state == State.CLOSING) {
      return;
    }
    link.state = State.CLOSING;
    var connections = Stream.concat(link.replaced.stream(), link.connections().stream()).toList();
    effects.add(new LinkEffect.Close(link, connections, reason, isAbort));
    if (link.wasUp) {
      log(Level.INFO, link + " is down: " + reason);
    }
  }

  private void onClosed(Link link) {
    var slot = slot(link.peer);
    slot.link = null;
    if (link.wasUp) {
      effects.add(new LinkEffect.Down(link.peer));
    } else if (link.relay().isEmpty()) {
      slot.failures++;
    }
    if (!link.isOutbound) {
      slot.lostLink = Optional.of(link.id);
    }
    if (slot.target == null) {
      scheduleRemoval(slot);
    } else {
      var delay =
          Backoff.pause(times.redialMin(), times.redialMax(), slot.failures, random.nextDouble());
      slot.timerNanos = slot.relays.isEmpty() ? after(delay) : now;
    }
    var waiting = List.copyOf(slot.waiting);
    slot.waiting.clear();
    waiting.forEach(this::onIncoming);
  }

  private void relay(Incoming in, Route.Onward request) {
    var hop = nextHop(request.target());
    boolean isLastHop = hop.isPresent() && hop.get().peer().name().equals(request.target());
    if (hop.isPresent() && (isLastHop || request.relaysLeft() > 0)) {
      effects.add(new LinkEffect.Relay(in.connection(), request, hop.get().address(), isLastHop));
    } else {
      refuse(in, RefusalCode.NO_ROUTE, self + " has no link to " + request.target());
    }
  }

  private List<NodeName> relayCandidates() {
    var direct = upLinks().filter(link -> link.relay().isEmpty());
    var names = new ArrayList<>(direct.map(link -> link.peer.name()).toList());
    Collections.shuffle(names, random);
    return names.subList(0, Math.min(RELAY_CANDIDATES, names.size()));
  }

  /** The directly linked node that leads to {@code target}, if there is a link to the target. */
  private Optional<LinkInput.Connect> nextHop(NodeName target) {
    var slot = slots.get(target);
    for (int relays = 0; relays <= RELAYS_MAX; relays++) {
      if (slot == null || slot.link == null || slot.link.state != State.UP) {
        break;
      }
      var relay = slot.link.relay();
      if (relay.isEmpty()) {
        return Optional.ofNullable(slot.target);
      }
      slot = slots.get(relay.get());
    }
    return Optional.empty();
  }

  /** Tries a direct connection for the next relayed lane. */
  private void dialShortcut(Link link) {
    var target = slot(link.peer).target;
    if (target != null && link.isOutbound && !link.isDiallingShortcut && link.relay().isPresent()) {
      link.isDiallingShortcut = true;
      dialLane(link, link.replaced.size(), new Route.Shortcut(), target.address());
    }
  }

  private void useShortcut(Link link, int lane, Connection direct) {
    var relayed = Objects.requireNonNull(link.lanes.put(lane, direct));
    link.replaced.add(relayed);
    effects.add(new LinkEffect.Attach(link, direct));
    effects.add(new LinkEffect.Switch(relayed, direct));
    effects.add(new LinkEffect.Publish(link, link.connections(), link.relay()));
    if (link.relay().isEmpty()) {
      log(Level.INFO, link + " is direct again");
    }
  }

  private PeerSlot slot(NodeId peer) {
    var slot = slots.get(peer.name());
    if (slot == null) {
      slot = new PeerSlot();
      slots.put(peer.name(), slot);
      scheduleRemoval(slot);
    }
    return slot;
  }

  /**
   * Keeps the slot until the peer has noticed the loss of the last link. Until then, the peer
   * accepts a new link only with that link's id.
   */
  private void scheduleRemoval(PeerSlot slot) {
    slot.timerNanos = after(times.heartbeat().multipliedBy(times.missedHeartbeatsMax() + 2L));
  }

  private Stream<Link> links() {
    return slots.values().stream().flatMap(slot -> Stream.ofNullable(slot.link));
  }

  private Stream<Link> upLinks() {
    return links().filter(link -> link.state == State.UP);
  }

  private long after(Duration delay) {
    return now + delay.toNanos();
  }

  private void log(Level level, String message) {
    effects.add(new LinkEffect.Log(level, message));
  }
}
