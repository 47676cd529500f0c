package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.Agenda;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.Sizes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The state that the parts of one {@link Swim} share, and the sending of rumors. */
final class Context {

  /** Bytes reserved for encryption. */
  private static final int ENVELOPE = 64;

  /** About the number of rumors in one packet. */
  private static final int PORTION = 32;

  private static final int PORTIONS_MAX = 12;
  private static final int NEIGHBOURS = 2;
  private static final int SLOWDOWN_MAX = 8;

  final NodeId self;
  final GossipOptions options;
  final RandomGenerator random;
  final MemberTable table;
  final Agenda agenda = new Agenda(0);
  final Rumors rumors = new Rumors();
  final LocalHealth health;
  final Contacts contacts = new Contacts();

  /** Excludes the time in which this process was paused. */
  long nowNanos;

  boolean leaving;

  private final List<GossipEffect> effects = new ArrayList<>();
  private long gossipedAtNanos = Long.MIN_VALUE / 2;
  private long gossipDueNanos;
  private Optional<Agenda.Timer> gossipTimer = Optional.empty();
  private long sequence;
  private boolean stopped;

  /** The offset into the gossip interval; used only without {@link Extension#PORTIONS}. */
  private final long phaseNanos;

  private int neighbour;

  Context(NodeId self, GossipOptions options, MemberTable table, RandomGenerator random) {
    this.self = self;
    this.options = options;
    this.random = random;
    this.sequence = random.nextLong() >>> 1;
    this.phaseNanos = sequence % options.gossipInterval().toNanos();
    this.table = table;
    this.health = new LocalHealth(options.has(Extension.HEALTH) ? SLOWDOWN_MAX : 0);
  }

  Member own() {
    return table.get(self.name()).orElseThrow();
  }

  /** Stops the machine for good. Effects after {@code last} are dropped. */
  void stop(GossipEffect last) {
    emit(last);
    stopped = true;
    agenda.clear();
  }

  boolean isStopped() {
    return stopped;
  }

  void emit(GossipEffect effect) {
    if (!stopped) {
      effects.add(effect);
    }
  }

  void announce(MemberEvent event) {
    emit(new GossipEffect.Announce(event));
  }

  List<GossipEffect> drainEffects() {
    var drained = List.copyOf(effects);
    effects.clear();
    return drained;
  }

  long nextSequence() {
    return ++sequence;
  }

  Agenda.Timer after(Duration delay, Runnable task) {
    return agenda.at(nowNanos + delay.toNanos(), task);
  }

  /** Adds up to 25 % jitter in either direction, so that nodes do not synchronize. */
  void afterAbout(Duration delay, Runnable task) {
    long nanos = delay.toNanos();
    agenda.at(nowNanos + nanos - nanos / 4 + random.nextLong(nanos / 2 + 1), task);
  }

  /** Queues a rumor. It is sent at once if this node was idle. */
  void spread(Rumor rumor) {
    rumors.add(rumor);
    scheduleGossip();
  }

  /** Sends a backlog in portions, each to different members, so that new rumors spread sooner. */
  void scheduleGossip() {
    if (rumors.isEmpty()) {
      return;
    }
    long due = gossipDue();
    if (gossipTimer.isEmpty() || due < gossipDueNanos) {
      gossipTimer.ifPresent(Agenda.Timer::cancel);
      gossipDueNanos = due;
      gossipTimer = Optional.of(agenda.at(due, this::gossip));
    }
  }

  private long gossipDue() {
    long interval = options.gossipInterval().toNanos();
    if (!options.has(Extension.PORTIONS)) {
      return nowNanos + interval - Math.floorMod(nowNanos - phaseNanos, interval);
    }
    int portions = Math.min(PORTIONS_MAX, 1 + rumors.size() / PORTION);
    return Math.max(nowNanos, gossipedAtNanos + interval / portions);
  }

  void gossip() {
    gossipTimer = Optional.empty();
    gossipedAtNanos = nowNanos;
    var peers = gossipPeers();
    for (Member peer : peers) {
      if (!rumors.isEmpty()) {
        send(peer.gossipAddress(), new Packet.RumorsOnly(), List.of());
      }
    }
    if (!peers.isEmpty()) {
      // Without peers, the next join restarts the timer.
      scheduleGossip();
    }
  }

  /*
   * One neighbour and some random members. Random choice alone misses one of a hundred members in
   * one case out of thirty.
   */
  private List<Member> gossipPeers() {
    int fanout = options.fanout();
    var near = fanout > 1 ? nextNeighbour() : Optional.<Member>empty();
    var peers =
        table.pick(
            fanout - (near.isPresent() ? 1 : 0),
            peer -> peer.state() == MemberState.ALIVE && !peer.equals(near.orElse(null)));
    near.ifPresent(peers::addFirst);
    return peers;
  }

  private Optional<Member> nextNeighbour() {
    if (!options.has(Extension.NEIGHBOURS)) {
      return Optional.empty();
    }
    neighbour = neighbour % NEIGHBOURS + 1;
    return table.neighbour(neighbour);
  }

  /** A suspect gets only its accusation, so that the limited sends of rumors are not wasted. */
  void sendToMember(Member peer, Packet.Body body) {
    if (peer.state() == MemberState.ALIVE) {
      send(peer.gossipAddress(), body, List.of());
    } else {
      sendBare(peer.gossipAddress(), body, buddyAccusation(peer.id().name()));
    }
  }

  /** Adds rumors only if {@code to} is the member's known address. This prevents amplification. */
  void sendTo(NodeName name, InetSocketAddress to, Packet.Body body) {
    if (isAt(name, to)) {
      sendToMember(table.get(name).orElseThrow(), body);
    } else {
      sendBare(to, body, List.of());
    }
  }

  boolean isAt(NodeName name, InetSocketAddress address) {
    return table.get(name).filter(entry -> entry.gossipAddress().equals(address)).isPresent();
  }

  /** Sends {@code first}, followed by as many queued rumors as fit. */
  void send(InetSocketAddress to, Packet.Body body, List<Rumor> first) {
    int room = GossipOptions.PACKET_BYTES_MAX - ENVELOPE - Sizes.PACKET;
    for (Rumor rumor : first) {
      room -= Sizes.of(rumor);
    }
    var further = rumors.take(room, sendsMax());
    if (first.isEmpty()) {
      sendBare(to, body, further);
      return;
    }
    var all = new ArrayList<Rumor>(first);
    for (Rumor rumor : further) {
      if (!first.contains(rumor)) {
        all.add(rumor);
      }
    }
    sendBare(to, body, all);
  }

  /** Sends without queued rumors. */
  void sendBare(InetSocketAddress to, Packet.Body body, List<Rumor> only) {
    emit(new GossipEffect.Send(to, new Packet(self, body, only)));
  }

  List<Rumor> buddyAccusation(NodeName name) {
    return options.has(Extension.BUDDY) ? accusation(name) : List.of();
  }

  /** The accusation of {@code name} if it is suspected or dead; otherwise empty. */
  List<Rumor> accusation(NodeName name) {
    var entry = table.get(name).orElse(null);
    if (entry == null || entry.state() == MemberState.ALIVE || entry.state() == MemberState.LEFT) {
      return List.of();
    }
    return List.of(
        new Rumor.Accused(entry.id(), entry.version(), entry.state(), List.of(self.name())));
  }

  private int sendsMax() {
    double digits = Math.ceil(Math.log10(table.upCount() + 1.0));
    return (int) (options.retransmitMultiplier() * Math.max(1, digits));
  }
}
