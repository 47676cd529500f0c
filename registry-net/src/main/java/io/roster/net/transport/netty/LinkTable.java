package io.roster.net.transport.netty;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.Backoff;
import io.roster.net.transport.Transport.LinkListener;
import io.roster.net.transport.netty.Link.State;
import io.roster.net.transport.netty.OfferRule.Decision;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/*
 * Everything that is decided about links is decided here, on one thread; channels report to it and
 * are told by it. So a link goes through MAKING → UP → CLOSING once, and listeners hear of all
 * links in one order.
 *
 * Invariant: at most one link per peer's name is not CLOSING, and it becomes UP only after the one
 * before it has ended: every lane of that one has promised to hand nothing on any more, and its
 * onDown has returned.
 */
/** All links of one node. Confined to its own thread but for {@link #up}. */
final class LinkTable implements AcceptHandshake.Door {

  private static final Logger LOG = LoggerFactory.getLogger(LinkTable.class);

  /** How long the node of the higher name leaves it to the other one to dial. */
  private static final Duration POLITENESS = Duration.ofMillis(250);

  /**
   * How long the first dial after a link may take to connect; it doubles with each failure. TCP
   * repeats a lost SYN after one second only, and the first is often lost when a network returns.
   */
  private static final Duration CONNECT_MIN = Duration.ofMillis(300);

  private final NodeId self;
  private final LinkOptions options;
  private final Connector connector;
  private final BiConsumer<NodeId, Data> sink;
  private final DefaultEventExecutor thread;
  private final SecureRandom random = new SecureRandom();
  private final List<LinkListener> listeners = new CopyOnWriteArrayList<>();

  /** Links that are up, for senders. Written by the table's thread alone. */
  private final ConcurrentMap<NodeName, Link> up = new ConcurrentHashMap<>();

  /** Why the last dial failed, by peers without a link. Written by the table's thread alone. */
  private final ConcurrentMap<NodeName, LinkProblem> problems = new ConcurrentHashMap<>();

  private final Routes routes = new Routes(up);
  private final Map<NodeName, PeerSlot> slots = new HashMap<>();
  private boolean closing;

  LinkTable(NodeId self, LinkOptions options, Connector connector, BiConsumer<NodeId, Data> sink) {
    this.self = self;
    this.options = options;
    this.connector = connector;
    this.sink = sink;
    this.thread = new DefaultEventExecutor(EventLoops.named("links", self.name().value()));
    long beat = options.times().beat().toNanos();
    var _ = thread.scheduleWithFixedDelay(this::beat, beat, beat, TimeUnit.NANOSECONDS);
  }

  // Any thread.

  Optional<Link> up(NodeName peer) {
    return Optional.ofNullable(up.get(peer));
  }

  java.util.Collection<Link> allUp() {
    return up.values();
  }

  Map<NodeName, LinkProblem> problems() {
    return Map.copyOf(problems);
  }

  Routes routes() {
    return routes;
  }

  void listen(LinkListener listener) {
    listeners.add(listener);
  }

  /** Runs {@code task} on the table's thread; after the end nothing is left to be done. */
  private void run(Runnable task) {
    if (thread.isShuttingDown()) {
      return;
    }
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("{}: the table of links has ended", self, e);
    }
  }

  void want(NodeId peer, InetSocketAddress address) {
    run(() -> wantNow(peer, address));
  }

  void forget(NodeName peer, long incarnationMax, String reason) {
    run(() -> forgetNow(peer, incarnationMax, reason));
  }

  void disconnect(NodeId peer, String reason) {
    run(
        () -> {
          var slot = slots.get(peer.name());
          if (slot != null) {
            slot.giveUp(peer);
            slot.link()
                .filter(link -> link.peer().incarnation() <= peer.incarnation())
                .ifPresent(link -> close(link, reason, LaneConnection::drop));
          }
        });
  }

  void makeNoLinks() {
    run(() -> closing = true);
  }

  void breakLink(Link link, String reason) {
    run(() -> close(link, reason));
  }

  @Override
  public void onProven(Hello hello, LaneConnection lane, Consumer<Optional<Refused>> answer) {
    run(() -> judge(hello, lane, answer));
  }

  /** Ends every link; the future is done when the last listener has heard of the last one. */
  CompletableFuture<Void> close() {
    var done = new CompletableFuture<Void>();
    run(() -> closeAll(done));
    return done;
  }

  // The table's thread: wishes.

  private PeerSlot slot(NodeName peer) {
    return slots.computeIfAbsent(peer, PeerSlot::new);
  }

  private void wantNow(NodeId peer, InetSocketAddress address) {
    if (closing) {
      return;
    }
    var slot = slot(peer.name());
    if (!slot.want(peer, address)) {
      return;
    }
    routes.learn(peer.name(), address);
    var link = slot.link();
    if (link.isEmpty()) {
      boolean polite = self.compareTo(peer) > 0;
      redialIn(slot, polite ? POLITENESS : Duration.ZERO);
    } else if (link.get().peer().incarnation() < peer.incarnation()) {
      close(link.get(), "a later start, " + peer + ", is known");
    } else if (link.get().present().orElseThrow().stage() == OfferRule.Stage.UNANSWERED) {
      close(link.get(), "the peer is back, and TCP may wait for seconds before it tries again");
    }
  }

  private void forgetNow(NodeName peer, long incarnationMax, String reason) {
    var slot = slots.get(peer);
    if (slot == null) {
      return;
    }
    slot.forget(incarnationMax);
    if (slot.wanted().isEmpty()) {
      problems.remove(peer);
      routes.forget(peer);
    }
    slot.link()
        .filter(link -> link.peer().incarnation() <= incarnationMax)
        .ifPresent(link -> close(link, reason));
    dropIfIdle(slot);
  }

  /**
   * Drops a slot that is idle, but not before the peer has noticed the end of the last link: until
   * then it takes a new one only if it is told which one was lost.
   */
  private void dropIfIdle(PeerSlot slot) {
    if (slot.isIdle()) {
      var times = options.times();
      var _ =
          thread.schedule(
              () -> {
                if (slot.isIdle()) {
                  slots.remove(slot.name(), slot);
                }
              },
              times.beat().multipliedBy(times.silentBeatsMax() + 2).toNanos(),
              TimeUnit.NANOSECONDS);
    }
  }

  // The table's thread: links that this node dials.

  private void redialIn(PeerSlot slot, Duration pause) {
    slot.redial(thread.schedule(() -> dial(slot), pause.toNanos(), TimeUnit.NANOSECONDS));
  }

  private void dial(PeerSlot slot) {
    var wanted = slot.wanted();
    if (closing || wanted.isEmpty() || slot.link().isPresent()) {
      return;
    }
    long id;
    do {
      id = random.nextLong();
    } while (id == 0);
    var relay = slot.nextRelay().flatMap(routes::nextHop);
    Route route = relay.isPresent() ? new Route.Via(relay.get().node()) : new Route.Direct();
    var link = Link.dialled(id, wanted.get().peer(), options.limits().dataLanes() + 1, route);
    slot.begin(link);
    new Dial(slot, link, relay.map(Routes.Hop::address).orElse(wanted.get().address()), route, 0)
        .begin();
  }

  private void dialShortcut(PeerSlot slot, Link link) {
    slot.wanted()
        .ifPresent(
            wanted ->
                link.beginShortcut()
                    .ifPresent(
                        index ->
                            new Dial(slot, link, wanted.address(), new Route.Shortcut(), index)
                                .begin()));
  }

  private void onShortcut(Dial dial, LaneConnection lane) {
    dial.link.endShortcut();
    if (dial.link.takesShortcut(dial.index)) {
      useShortcut(dial.link, dial.index, lane);
      dialShortcut(dial.slot, dial.link);
    } else {
      lane.shut("the link is not wanted any more", () -> {});
    }
  }

  private void useShortcut(Link link, int index, LaneConnection lane) {
    lane.ownedBy(new LaneOwner(link));
    link.replace(index, lane);
    if (link.relay().isEmpty()) {
      LOG.info("{}: {} is direct again", self, link);
    }
  }

  private void onAnswer(Dial dial, LaneConnection lane, NodeId peer) {
    int index = dial.index;
    var link = dial.link;
    lane.ownedBy(new LaneOwner(link));
    if (index == 0) {
      link.answeredBy(peer);
    }
    if (!link.peer().equals(peer) || !link.add(index, lane)) {
      lane.shut("the link is not wanted any more", () -> {});
      return;
    }
    if (index == 0) {
      for (int next = 1; next < link.laneCount(); next++) {
        new Dial(dial.slot, link, dial.address, dial.route, next).begin();
      }
    }
    if (link.isComplete()) {
      goUp(dial.slot, link);
    }
  }

  private void onRefusal(Dial dial, RefusalCode code, String detail) {
    if (dial.link.state() != State.MAKING) {
      return;
    }
    var peer = dial.link.peer();
    boolean isProblem = code != RefusalCode.CROSSED && dial.route instanceof Route.Direct;
    if (isProblem) {
      problems.put(peer.name(), new LinkProblem(code.isLasting(), detail));
    }
    if (isProblem && code == RefusalCode.OTHER) {
      dial.slot.tryRelays(routes.candidates());
    }
    LOG.atLevel(isProblem && dial.slot.isNewFailure(code + detail) ? Level.WARN : Level.DEBUG)
        .log("{}: no link to {} at {}: {}", self, peer, dial.address, detail);
    close(dial.link, detail);
  }

  // The table's thread: links that peers dial.

  private void judge(Hello hello, LaneConnection lane, Consumer<Optional<Refused>> answer) {
    switch (hello.dialler()) {
      case Dialler.Node(NodeId peer) -> {
        var slot = slot(peer.name());
        slot.whenSettled(
            () -> {
              if (hello.route() instanceof Route.Shortcut) {
                judgeShortcut(slot, hello.laneInfo(), lane, answer);
              } else if (hello.laneInfo().lane() == 0) {
                judgeOffer(slot, peer, hello, lane, answer);
              } else {
                judgeLane(slot, peer, hello.laneInfo(), lane, answer);
              }
            });
      }
      case Dialler.Client _ ->
          throw new IllegalStateException("invariant: clients come in by another door");
    }
  }

  private void judgeShortcut(
      PeerSlot slot, LaneInfo laneInfo, LaneConnection lane, Consumer<Optional<Refused>> answer) {
    var link =
        slot.link().filter(up -> up.id() == laneInfo.link() && up.takesShortcut(laneInfo.lane()));
    if (link.isEmpty()) {
      refuse(answer, RefusalCode.CROSSED, "the lane that this connection replaces is gone");
      return;
    }
    answer.accept(Optional.empty());
    useShortcut(link.get(), laneInfo.lane(), lane);
  }

  private void judgeOffer(
      PeerSlot slot,
      NodeId peer,
      Hello hello,
      LaneConnection lane,
      Consumer<Optional<Refused>> answer) {
    var laneInfo = hello.laneInfo();
    if (closing) {
      refuse(answer, RefusalCode.CLOSING, self + " is closing");
      return;
    }
    if (laneInfo.lanes() < 2) {
      refuse(answer, RefusalCode.MALFORMED, "expected at least 2 lanes, got: " + laneInfo.lanes());
      return;
    }
    if (slot.isStale(peer)) {
      refuse(answer, RefusalCode.STALE, "a later start is known, got: " + peer);
      return;
    }
    var present = slot.link().flatMap(Link::present);
    switch (OfferRule.decide(self, peer, laneInfo.lostLink(), present)) {
      case Decision.Take() ->
          take(
              slot,
              Link.taken(laneInfo.link(), peer, laneInfo.lanes(), hello.route()),
              lane,
              answer);
      case Decision.Refuse(RefusalCode code, String detail) -> refuse(answer, code, detail);
      case Decision.Replace(String reason) -> {
        slot.link().ifPresent(link -> close(link, reason));
        slot.whenSettled(() -> judgeOffer(slot, peer, hello, lane, answer));
      }
    }
  }

  private void take(
      PeerSlot slot, Link link, LaneConnection lane, Consumer<Optional<Refused>> answer) {
    slot.begin(link);
    link.add(0, lane);
    lane.ownedBy(new LaneOwner(link));
    answer.accept(Optional.empty());
    var _ =
        thread.schedule(
            () -> giveUpIfIncomplete(link),
            options.times().handshake().toNanos(),
            TimeUnit.NANOSECONDS);
  }

  private void giveUpIfIncomplete(Link link) {
    if (link.state() == State.MAKING) {
      close(link, "not all lanes came within " + options.times().handshake());
    }
  }

  private void judgeLane(
      PeerSlot slot,
      NodeId peer,
      LaneInfo laneInfo,
      LaneConnection lane,
      Consumer<Optional<Refused>> answer) {
    var link = slot.link().filter(found -> found.id() == laneInfo.link());
    if (link.isEmpty()
        || !link.get().peer().equals(peer)
        || link.get().dialledHere()
        || !link.get().add(laneInfo.lane(), lane)) {
      refuse(answer, RefusalCode.CROSSED, "the link that this lane belongs to is gone");
      return;
    }
    lane.ownedBy(new LaneOwner(link.get()));
    answer.accept(Optional.empty());
    if (link.get().isComplete()) {
      goUp(slot, link.get());
    }
  }

  private static void refuse(Consumer<Optional<Refused>> answer, RefusalCode code, String detail) {
    answer.accept(Optional.of(new Refused(code, detail)));
  }

  // The table's thread: the life of a link.

  private void goUp(PeerSlot slot, Link link) {
    link.enter(State.UP);
    slot.wentUp(link);
    up.put(link.peer().name(), link);
    problems.remove(link.peer().name());
    LOG.info("{}: {} is up", self, link);
    tell(listener -> listener.onUp(link.peer()));
    // After the listeners: no frame is handed on before onUp.
    link.lanes().forEach(LaneConnection::open);
  }

  private void close(Link link, String reason) {
    close(link, reason, LaneConnection::shut);
  }

  /** How a lane is closed. */
  @FunctionalInterface
  private interface Closing {
    void close(LaneConnection lane, String reason, Runnable ended);
  }

  private void close(Link link, String reason, Closing how) {
    if (link.state() == State.CLOSING) {
      return;
    }
    boolean wasUp = link.state() == State.UP;
    link.enter(State.CLOSING);
    up.remove(link.peer().name(), link);
    if (wasUp) {
      LOG.info("{}: {} is down: {}", self, link, reason);
    }
    var lanes = link.lanes();
    var open = new int[] {lanes.size()};
    if (lanes.isEmpty()) {
      run(() -> ended(link, wasUp));
    }
    for (LaneConnection lane : lanes) {
      how.close(
          lane,
          reason,
          () ->
              run(
                  () -> {
                    if (--open[0] == 0) {
                      ended(link, wasUp);
                    }
                  }));
    }
  }

  /** Nothing more comes of {@code link}. */
  private void ended(Link link, boolean wasUp) {
    if (wasUp) {
      tell(listener -> listener.onDown(link.peer()));
    }
    var slot = slot(link.peer().name());
    slot.ended(link, wasUp);
    if (!closing && slot.link().isEmpty() && slot.wanted().isPresent()) {
      var times = options.times();
      redialIn(
          slot,
          slot.hasRelays()
              ? Duration.ZERO
              : Backoff.pause(
                  times.redialMin(), times.redialMax(), slot.failures(), random.nextDouble()));
    }
    dropIfIdle(slot);
  }

  private void tell(Consumer<LinkListener> news) {
    for (LinkListener listener : listeners) {
      try {
        news.accept(listener);
      } catch (RuntimeException e) {
        LOG.error("{}: a listener of links failed", self, e);
      }
    }
  }

  private void beat() {
    for (PeerSlot slot : List.copyOf(slots.values())) {
      slot.link().filter(link -> link.state() == State.UP).ifPresent(link -> beat(slot, link));
    }
  }

  private void beat(PeerSlot slot, Link link) {
    int silent = link.beat();
    if (silent > options.times().silentBeatsMax()) {
      close(
          link,
          "silent for " + silent + " beats of " + options.times().beat(),
          LaneConnection::drop);
      return;
    }
    dialShortcut(slot, link);
  }

  private void closeAll(CompletableFuture<Void> done) {
    closing = true;
    for (PeerSlot slot : List.copyOf(slots.values())) {
      slot.forget(Long.MAX_VALUE);
      slot.link().ifPresent(link -> close(link, self + " is closing"));
    }
    awaitEnd(done);
  }

  private void awaitEnd(CompletableFuture<Void> done) {
    if (slots.values().stream().allMatch(PeerSlot::isSettled)) {
      done.complete(null);
      var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    } else {
      var _ = thread.schedule(() -> awaitEnd(done), 5, TimeUnit.MILLISECONDS);
    }
  }

  /** One connection that this node dials. */
  private final class Dial implements DialHandshake.Outcome {

    private final PeerSlot slot;
    private final Link link;
    private final InetSocketAddress address;
    private final Route route;
    private final int index;

    Dial(PeerSlot slot, Link link, InetSocketAddress address, Route route, int index) {
      this.slot = slot;
      this.link = link;
      this.address = address;
      this.route = route;
      this.index = index;
    }

    void begin() {
      var laneInfo = new LaneInfo(link.id(), index, link.laneCount(), slot.lostLink());
      var times = options.times();
      connector.dial(
          address,
          route instanceof Route.Shortcut
              ? times.redialMax()
              : Backoff.bound(CONNECT_MIN, times.handshake(), slot.failures()),
          Handshake.hello(self, options.cluster(), laneInfo, route, random),
          Optional.of(link.peer()),
          this);
    }

    @Override
    public void onGreeted() {
      run(link::greeted);
    }

    @Override
    public void onOpen(LaneConnection lane, NodeId peer) {
      run(
          route instanceof Route.Shortcut
              ? () -> onShortcut(this, lane)
              : () -> onAnswer(this, lane, peer));
    }

    @Override
    public void onFailed(RefusalCode code, String detail) {
      run(
          route instanceof Route.Shortcut
              ? link::endShortcut
              : () -> onRefusal(this, code, detail));
    }
  }

  /** Reports what happens on the lanes of one link. */
  private final class LaneOwner implements LaneConnection.Owner {

    private final Link link;

    LaneOwner(Link link) {
      this.link = link;
    }

    @Override
    public void onData(LaneConnection lane, Data data) {
      sink.accept(link.peer(), data);
    }

    @Override
    public void onBeat(LaneConnection lane) {}

    @Override
    public void onClosed(LaneConnection lane, String reason) {
      run(() -> close(link, reason));
    }
  }
}
