package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.machine.Machine;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The gossip protocol of one node: SWIM with Lifeguard. See docs/contributors/internals/gossip.md.
 *
 * @see <a href="https://www.cs.cornell.edu/projects/Quicksilver/public_pdfs/SWIM.pdf">SWIM</a>
 * @see <a href="https://arxiv.org/abs/1707.00788">Lifeguard</a>
 */
public final class Swim implements Machine<GossipInput, GossipEffect> {

  private static final Duration FORGET_INTERVAL = Duration.ofMinutes(1);
  private static final int JOIN_SYNCS = 3;

  private final Context context;
  private final LocalMember local;
  private final Suspicions suspicions;
  private final View view;
  private final Prober prober;
  private final Streams streams;
  private final Sync sync;
  private final Replies replies;
  private final Reconnect reconnect;
  private final Relays relays;
  private final VoterCopies copies;

  private final SelfPing selfPing;
  private final PauseDetector pauses;

  /** A machine that knows only itself. {@code self} must be alive. */
  public Swim(Member self, GossipOptions options, RandomGenerator random) {
    this(self, options, new MemberTable(self.id().name(), MemberTable.Base.EMPTY, random), random);
    context.table.put(self, 0);
  }

  private Swim(Member self, GossipOptions options, MemberTable table, RandomGenerator random) {
    this.context = new Context(self.id(), options, table, random);
    this.pauses = new PauseDetector(options.pauseTolerance().toNanos());
    this.local = new LocalMember(context);
    this.selfPing = new SelfPing(context);
    this.suspicions = new Suspicions(context, selfPing, this::suspicionTimedOut);
    this.view = new View(context, local, suspicions, this::check, this::joined);
    this.streams = new Streams(context);
    this.relays = new Relays(context);
    this.prober = new Prober(context, view, streams, suspicions, selfPing);
    this.sync = new Sync(context, view, streams);
    this.copies = new VoterCopies(context, name -> check(name, Prober.Check.URGENT), sync::with);
    prober.onAnswer(copies::answered);
    this.replies = new Replies(context, local, sync);
    this.reconnect = new Reconnect(context, streams, sync);
  }

  /** A view of live members that many simulated machines share. */
  public static final class SharedView {
    private final MemberTable.Base base;

    public SharedView(List<Member> members) {
      this.base = MemberTable.Base.of(members);
    }

    public Swim machine(Member self, GossipOptions options, RandomGenerator random) {
      return new Swim(self, options, new MemberTable(self.id().name(), base, random), random);
    }
  }

  @Override
  public List<GossipEffect> handle(GossipInput input, long nowNanos) {
    return step(nowNanos, () -> apply(input));
  }

  @Override
  public List<GossipEffect> tick(long nowNanos) {
    return step(nowNanos, () -> {});
  }

  /** Runs the action before the expired timers, so that a queued ack beats its timeout. */
  private List<GossipEffect> step(long nowNanos, Runnable action) {
    if (context.isStopped()) {
      return List.of();
    }
    noticePause(nowNanos);
    context.nowNanos = nowNanos - pauses.pausedNanos();
    action.run();
    while (!context.isStopped() && context.agenda.runNext(context.nowNanos)) {}
    copies.admitSuccessors();
    suspicions.updateTimers();
    return context.drainEffects();
  }

  @Override
  public long wakeNanos() {
    long next = context.agenda.nextNanos();
    return context.isStopped() || next == NEVER ? NEVER : next + pauses.pausedNanos();
  }

  public Member self() {
    return context.own();
  }

  /** See {@link io.roster.net.membership.Membership#isInContact}. */
  public boolean isInContact() {
    return context.table.upCount() == 1
        || context.contacts.hasAnswerToProbeAfter(local.beforeLongPauseNanos());
  }

  /** Sorted by name. */
  public List<Member> members() {
    var members = new ArrayList<Member>(context.table.size());
    context.table.forEach(members::add);
    members.sort(Comparator.comparing(Member::id));
    return members;
  }

  public Optional<Member> member(NodeName name) {
    return context.table.get(name);
  }

  /** Sets the callback for each entry that changes or is removed. It runs during the step. */
  public void watch(Consumer<NodeName> watcher) {
    context.table.watch(watcher);
  }

  /** Sets the names that a later process cannot take while their member answers. */
  public void protect(Predicate<NodeName> voters) {
    copies.protect(voters);
  }

  public StreamMessage.Digest digest() {
    return context.table.digest();
  }

  /** Zero is healthy. */
  public int localHealth() {
    return context.health.score();
  }

  public Optional<Duration> roundTrip(NodeName name) {
    return context.contacts.roundTrip(name);
  }

  /** Whether the last sign of life of this member is recent, and came through another member. */
  public boolean answersOnlyIndirectly(NodeName name, Duration recent) {
    return context.contacts.answeredOnlyIndirectlySince(name, context.nowNanos - recent.toNanos());
  }

  /** Whether the last few probes of this member were answered only over a stream. */
  public boolean lacksUdp(NodeName name) {
    return context.contacts.lacksUdp(name);
  }

  /** Whether a suspicion with only these accusers is verified before it counts. */
  public boolean doubts(List<NodeName> accusers) {
    return context.contacts.areDoubtful(accusers, context.nowNanos);
  }

  /** Includes this node. */
  public int upCount() {
    return context.table.upCount();
  }

  public int pendingRumors() {
    return context.rumors.size();
  }

  public int suspicions() {
    return suspicions.size();
  }

  /** Whether the machine has stopped, because it has left, or was superseded or refused. */
  public boolean isStopped() {
    return context.isStopped();
  }

  private void apply(GossipInput input) {
    switch (input) {
      case GossipInput.Start(List<InetSocketAddress> seeds) -> start(seeds);

      case GossipInput.Received(InetSocketAddress source, Packet packet) ->
          received(source, packet);
      case GossipInput.StreamReceived(long stream, StreamMessage message) ->
          received(stream, message);
      case GossipInput.StreamAccepted(long stream) ->
          streams.probe(stream).ifPresent(prober::streamAccepted);
      case GossipInput.StreamFailed(long stream, boolean refused) -> {
        var probe = streams.probe(stream);
        streams.remove(stream);
        probe.ifPresent(sequence -> prober.streamFailed(sequence, refused));
      }
      case GossipInput.Seeds(List<InetSocketAddress> seeds) -> join(seeds);
      case GossipInput.Meet(InetSocketAddress address) -> sync.with(address);
      case GossipInput.Publish(NodeMetadata metadata) -> local.publish(metadata);
      case GossipInput.Check(NodeName name) -> prober.check(name, Prober.Check.URGENT);
      case GossipInput.Leave() -> local.leave();
    }
  }

  private void start(List<InetSocketAddress> seeds) {
    join(seeds);
    var options = context.options;
    local.markPublished();
    selfPing.ping();
    // A random offset, so that nodes that start together do not probe together.
    context.agenda.at(
        context.nowNanos + context.random.nextLong(options.probeInterval().toNanos()),
        prober::next);
    context.afterAbout(options.reconnectInterval().dividedBy(2), reconnect::tick);
    context.agenda.at(
        context.nowNanos + context.random.nextLong(options.syncInterval().toNanos()), sync::next);
    context.afterAbout(FORGET_INTERVAL, this::forget);
  }

  private void join(List<InetSocketAddress> seeds) {
    reconnect.seeds(seeds).stream().limit(JOIN_SYNCS).forEach(sync::with);
  }

  private void received(InetSocketAddress source, Packet packet) {
    var from = packet.from();
    if (from.equals(context.self)) {
      receivedFromSelf(source, packet.body());
      return;
    }
    if (copies.intercepts(source, packet)) {
      return;
    }
    context.contacts.received(from.name(), context.nowNanos);
    boolean wasDown = replies.isDown(from);
    boolean lacking = false;
    boolean accusing = false;
    for (Rumor rumor : packet.rumors()) {
      switch (rumor) {
        case Rumor.Told(Member member) -> view.merge(member, 0);
        case Rumor.Refuted refuted -> lacking |= view.refuted(refuted);
        case Rumor.Accused accused -> {
          accusing |= accused.about().equals(context.self);
          view.accused(accused);
        }
      }
      if (context.isStopped()) {
        return;
      }
    }
    boolean answered = handleBody(source, packet, accusing);
    replies.followUp(source, from, answered, accusing);
    boolean healed = wasDown && replies.shouldSyncAfterHeal(from);
    if (healed || lacking) {
      replies.syncWith(from, source);
    }
  }

  /**
   * Handles a packet with this node's ID. A late self-ping means that acks were delayed too. A seed
   * ping from another address may come from a twin: a process with the same name and incarnation.
   */
  private void receivedFromSelf(InetSocketAddress source, Packet.Body body) {
    if (body instanceof Packet.Ping(var itsSequence, Packet.AnyNode())) {
      if (!source.equals(context.own().gossipAddress())) {
        sync.with(source);
      }
    } else if (body instanceof Packet.Ping(long sequence, var addressee)) {
      long late = selfPing.received(sequence);
      if (late > context.options.probeTimeout().toNanos()) {
        context.health.worse(1);
        suspicions.extendAll(late);
      }
    }
  }

  /** Returns whether an ack was sent. */
  private boolean handleBody(InetSocketAddress source, Packet packet, boolean accusing) {
    switch (packet.body()) {
      case Packet.RumorsOnly() -> {}
      case Packet.Ping(long sequence, var addressee) -> {
        if (!(addressee instanceof Packet.Named(var name)) || name.equals(context.self.name())) {
          replies.ack(source, packet.from(), sequence, accusing);
          return true;
        }
      }
      case Packet.Ack(long sequence, NodeId who) -> {
        boolean direct = who.equals(packet.from());
        if (direct) {
          suspicions.answered(who);
        }
        if (!prober.acked(sequence, who, direct)) {
          relays.answered(sequence, who);
        }
      }
      case Packet.PingRequest request -> relays.ping(packet.from().name(), source, request);
      case Packet.Nack(long sequence) -> prober.nacked(sequence);
    }
    return false;
  }

  private void received(long stream, StreamMessage message) {
    if (isFromClaimant(stream, message)) {
      streams.remove(stream);
      context.emit(new GossipEffect.Close(stream));
      return;
    }
    switch (message) {
      case StreamMessage.Probe(NodeId from, NodeName target) -> probed(stream, from, target);
      case StreamMessage.Alive(NodeId who) -> {
        context.contacts.received(who.name(), context.nowNanos);
        streams.probe(stream).ifPresent(sequence -> prober.streamAnswered(sequence, who));
        reconnect.streamAnswered(stream, who.name());
        context.table.get(who).filter(it -> lacksUdp(who.name())).ifPresent(sync::insteadOfRumors);
        streams.close(stream);
      }
      case StreamMessage.Compare compare -> sync.compare(stream, compare);
      case StreamMessage.Same() -> streams.close(stream);
      case StreamMessage.Versions versions -> {
        if (streams.isOpen(stream)) {
          sync.versions(stream, versions);
        }
      }
      case StreamMessage.Rows rows -> sync.rows(stream, rows);
      case StreamMessage.WhoIs(NodeName name) -> sync.whoIs(stream, name);
      case StreamMessage.ThisIs latest -> sync.thisIs(stream, latest);
    }
  }

  /** Only the messages of a sync can change the view. */
  private boolean isFromClaimant(long stream, StreamMessage message) {
    return switch (message) {
      case StreamMessage.Compare it ->
          copies.intercepts(it.self().id(), Optional.of(it.self().gossipAddress()));
      case StreamMessage.Versions it -> copies.intercepts(it.from(), streams.syncPeer(stream));
      case StreamMessage.Rows it -> copies.intercepts(it.from(), streams.syncPeer(stream));
      default -> false;
    };
  }

  private void probed(long stream, NodeId from, NodeName target) {
    if (target.equals(context.self.name())) {
      streams.write(stream, new StreamMessage.Alive(context.self), true);
      // The sender needed a stream, so datagrams between the two may be failing.
      prober.check(from.name(), Prober.Check.ROUTINE);
    } else {
      context.emit(new GossipEffect.Close(stream));
    }
  }

  /** A late timer means that this process was paused. That time must not count against others. */
  private void noticePause(long nowNanos) {
    if (!context.options.has(Extension.PAUSES)) {
      return;
    }
    long due = wakeNanos();
    long late = PauseDetector.lateness(due, nowNanos);
    if (late > context.options.probeTimeout().toNanos()) {
      suspicions.stalled(late);
    }
    if (pauses.detect(due, nowNanos) > 0) {
      context.health.worse(1);
      local.paused(late);
      context.emit(new GossipEffect.Paused(Duration.ofNanos(late)));
    }
  }

  private void forget() {
    context.afterAbout(FORGET_INTERVAL, this::forget);
    for (NodeName name : reconnect.forget()) {
      context.contacts.forget(name);
      view.forget(name);
    }
  }

  private void suspicionTimedOut(NodeName name) {
    view.suspicionTimedOut(name);
  }

  private void check(NodeName name, Prober.Check check) {
    prober.check(name, check);
  }

  private void joined(Member member) {
    reconnect.noteOwner(member);
    sync.afterJoin();
    // All members learn of a join, but a few syncs are enough.
    if (context.random.nextInt(context.table.upCount()) < JOIN_SYNCS) {
      sync.with(member.gossipAddress());
    }
  }
}
