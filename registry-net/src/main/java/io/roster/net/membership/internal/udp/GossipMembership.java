package io.roster.net.membership.internal.udp;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Host;
import io.roster.core.machine.Scheduler;
import io.roster.net.internal.DiskTask;
import io.roster.net.internal.EventLoopScheduler;
import io.roster.net.internal.ListenerQueue;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.KeyRotation;
import io.roster.net.membership.internal.crypto.LocalKeys;
import io.roster.net.membership.internal.crypto.StreamClient;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.internal.swim.Swim;
import io.roster.net.membership.wire.KeyCodec;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.StreamCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Membership by gossip. Call {@link #leave} before {@link #close} to leave gracefully. Thread-safe.
 *
 * <p>The protocol and its sockets have their own thread, {@code membership@node}, because a late
 * ack makes other nodes suspect this one. Listeners, DNS and disk access run on other threads.
 */
public final class GossipMembership implements Membership, AutoCloseable {
  private static final Logger LOG = Loggers.of(GossipMembership.class);
  private static final Duration LISTENER_IDLE_MAX = Duration.ofMinutes(1);

  private final ContextLoader loader = ContextLoader.current();
  private final NodeId id;
  private final GossipSettings settings;
  private final EventLoop loop;
  private final Scheduler scheduler;
  private final Sockets sockets;
  private final Swim swim;
  private final PublishedView view;
  private final Host<GossipInput, GossipEffect> host;
  private final DatagramPort datagrams;
  private final StreamPort streams;
  private final LocalKeys keys;
  private final Optional<DiskTask> saving;
  private final Ciphers ciphers;
  private final MembershipLog log;
  private final GossipCounters counters = new GossipCounters();
  private final Map<ListenerQueue, Listener> listeners = new LinkedHashMap<>();
  private final CountDownLatch left = new CountDownLatch(1);
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Starts its thread only if the settings have no background scheduler. */
  private final ScheduledExecutorService ownBackground;

  private GossipMembership(GossipSettings settings, EventLoop loop, Outbound outbound)
      throws IOException {
    this.id = settings.self;
    this.settings = settings;
    this.loop = loop;
    scheduler = new EventLoopScheduler(loop);
    ownBackground =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("gossip@" + id.name()).factory());
    log = new MembershipLog(id);
    keys =
        new LocalKeys(
            id, settings.keyring, settings.memory.map(memory -> memory.keyFile), settings.nextKeys);
    ciphers = new Ciphers(keys::ring, settings.cluster);
    datagrams =
        new DatagramPort(
            ciphers.datagramEncryptor(),
            ciphers.datagramDecryptor(settings.options.membersMax()),
            outbound,
            counters,
            (source, packet) -> step(new GossipInput.Received(source, packet)));
    streams =
        new StreamPort(
            loop,
            ciphers,
            outbound,
            settings.options.streamTimeout(),
            counters,
            new StreamReceiver());
    sockets = Sockets.bind(loop, settings.bind, streams.acceptor());
    var random = RandomGenerator.of("L64X128MixRandom");
    swim = new Swim(settings.initialMember(sockets.port()), settings.options, random);
    swim.protect(settings.voters);
    view = new PublishedView(swim);
    host = new Host<>(view, scheduler, this::perform);
    saving =
        settings.memory.map(
            memory -> new DiskTask("gossip-file@" + id.name(), () -> memory.save(id, members())));
  }

  /** Opens the port and joins the cluster in the background. */
  public static GossipMembership start(GossipSettings settings) throws IOException {
    return start(settings, Outbound.NETWORK);
  }

  static GossipMembership start(GossipSettings settings, Outbound outbound) throws IOException {
    var factory = Thread.ofPlatform().daemon().name("membership@" + settings.self.name()).factory();
    var threads = new MultiThreadIoEventLoopGroup(1, factory, NioIoHandler.newFactory());
    try {
      var membership = new GossipMembership(settings, threads.next(), outbound);
      membership.join();
      return membership;
    } catch (IOException | RuntimeException e) {
      var unused = threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      throw e;
    }
  }

  private void join() {
    sockets.startReading(datagrams);
    var saved = settings.memory.map(NodeMemory::addresses).orElse(List.of());
    host.send(new GossipInput.Start(saved));
    var background = settings.background.orElseGet(() -> new EventLoopScheduler(ownBackground));
    background.execute(
        new SeedWatch(
            background,
            settings.seeds,
            () -> members().stream().filter(Member::isUp).count() <= 1,
            seeds -> {
              if (!closed.get()) {
                host.send(
                    new GossipInput.Seeds(Stream.concat(saved.stream(), seeds.stream()).toList()));
                save();
              }
            }));
    LOG.info("{} gossips at {} in cluster \"{}\"", id, self().gossipAddress(), settings.cluster);
  }

  @Override
  public Member self() {
    return view.self();
  }

  @Override
  public List<Member> members() {
    return view.members();
  }

  @Override
  public Optional<Member> member(NodeName name) {
    return view.member(name);
  }

  @Override
  public boolean isInContact() {
    return view.isInContact();
  }

  @Override
  public void subscribe(Listener listener) {
    // Its own thread, to delay nothing else, and not a virtual one, which busy user code starves.
    var threads = Thread.ofPlatform().daemon().name("member-events@" + id.name()).factory();
    var calls =
        new ListenerQueue(
            "", "member listener", loader.threads(threads), LISTENER_IDLE_MAX, Runnable::run);
    scheduler.execute(
        () -> {
          if (!closed.get()) {
            listeners.put(calls, listener);
            members().stream()
                .filter(Member::isUp)
                .map(MemberEvent.Up::new)
                .forEach(event -> calls.execute(() -> call(listener, event)));
          }
        });
  }

  private static void call(Listener listener, MemberEvent event) {
    try {
      listener.on(event);
    } catch (Throwable e) {
      LOG.error("a membership listener failed on {}", event, e);
    }
  }

  @Override
  public void updateMetadata(UnaryOperator<NodeMetadata> change) {
    Supplier<NodeMetadata> next = () -> GossipSettings.validate(change.apply(self().metadata()));
    var unused = next.get(); // throws to the caller; the gossip thread could only log
    scheduler.execute(() -> step(new GossipInput.Publish(next.get())));
  }

  /** See {@link GossipSettings#withVoters}. */
  public boolean isVoter(NodeName name) {
    return settings.voters.test(name);
  }

  /** Probes a member now, for example because its link broke. */
  public void check(NodeName name) {
    host.send(new GossipInput.Check(name));
  }

  /**
   * Runs {@code action} if the member has recently answered a probe through another member, and has
   * sent nothing directly since. The action runs on the gossip thread and must not block.
   */
  public void ifOnlyIndirect(NodeName name, Duration recent, Runnable action) {
    scheduler.execute(
        () -> {
          if (swim.answersOnlyIndirectly(name, recent)) {
            action.run();
          }
        });
  }

  /** Passes on the members that answer only over TCP. {@code action} must not block. */
  public void findWithoutUdp(Consumer<Set<NodeName>> action) {
    var names = members().stream().map(member -> member.id().name());
    scheduler.execute(
        () -> action.accept(names.filter(swim::lacksUdp).collect(Collectors.toSet())));
  }

  /** Tries once to join the cluster of the node at a gossip address. */
  public void meet(InetSocketAddress address) {
    host.send(new GossipInput.Meet(address));
  }

  public KeyRotation keyRotation() {
    return new KeyRotation(this, keys, new StreamClient(ciphers));
  }

  /** The current local health and round trips. Waits for the gossip thread. */
  public GossipPulse pulse() {
    return closed.get()
        ? GossipPulse.NONE
        : query(() -> new GossipPulse(swim.localHealth(), roundTrips()));
  }

  private Map<NodeName, Duration> roundTrips() {
    var roundTrips = new HashMap<NodeName, Duration>();
    for (Member member : members()) {
      var name = member.id().name();
      swim.roundTrip(name).ifPresent(time -> roundTrips.put(name, time));
    }
    return roundTrips;
  }

  /** The current counters. Waits for the gossip thread. */
  public GossipStats stats() {
    return closed.get()
        ? counters.stats(0, 0)
        : query(() -> counters.stats(swim.suspicions(), swim.pendingRumors()));
  }

  private <T> T query(Supplier<T> query) {
    return CompletableFuture.supplyAsync(query, loop).orTimeout(10, TimeUnit.SECONDS).join();
  }

  /** Notifies the other members that this node leaves. Returns false on timeout. */
  public boolean leave(Duration timeout) throws InterruptedException {
    host.send(new GossipInput.Leave());
    return left.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      ownBackground.shutdownNow();
      loop.submit(
              () -> {
                listeners.keySet().forEach(ListenerQueue::closeNow);
                streams.closeAll();
                sockets.close();
              })
          .awaitUninterruptibly(5, TimeUnit.SECONDS);
      loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
      save();
    }
  }

  private void save() {
    saving.ifPresent(DiskTask::run);
  }

  private void step(GossipInput input) {
    try {
      host.handle(input);
    } catch (Throwable e) { // must not close the channel that delivered the input
      LOG.error("{}: cannot handle gossip input {}", id, input.getClass().getSimpleName(), e);
    }
  }

  private void perform(GossipEffect effect) {
    if (closed.get()) {
      return;
    }
    switch (effect) {
      case GossipEffect.Send(var to, var packet) -> {
        counters.sent(packet.body());
        datagrams.send(sockets.datagrams(), to, packet);
      }
      case GossipEffect.Echo(long sequence) -> {
        var ping = new Packet.Ping(sequence, new Packet.Named(id.name()));
        datagrams.send(sockets.datagrams(), sockets.own(), new Packet(id, ping, List.of()));
      }
      case GossipEffect.Open(long stream, var to, var first) -> streams.open(stream, to, first);
      case GossipEffect.Write(long stream, var message, boolean last) ->
          streams.send(stream, StreamCodec.encode(message), last);
      case GossipEffect.Close(long stream) -> streams.close(stream);
      case GossipEffect.Announce(MemberEvent event) -> {
        log.onEvent(event);
        counters.onEvent(event);
        var kind = List.of(event.member().id(), event.getClass());
        listeners.forEach(
            (calls, listener) -> calls.executeOrMerge(kind, () -> call(listener, event)));
      }
      case GossipEffect.Paused(Duration time) -> {
        counters.paused(time);
        log.paused(time);
      }
      case GossipEffect.DeclaredDead(Duration paused) -> log.declaredDead(paused);
      case GossipEffect.Left() -> left.countDown();
      case GossipEffect.Superseded(NodeId by) -> {
        LOG.error("{}: stopping gossip: another node with this name has started as {}", id, by);
        settings.onSuperseded.accept(by);
      }
      case GossipEffect.Refused(Member voter) -> {
        LOG.error("{}: stopping gossip: {} answers at {}", id, voter.id(), voter.gossipAddress());
        settings.onRefused.accept(voter.id());
      }
      case GossipEffect.CopyFound(NodeId copy, var address) -> log.copyFound(copy, address);
    }
  }

  private final class StreamReceiver implements StreamPort.Receiver {
    @Override
    public void handle(GossipInput input) {
      step(input);
    }

    @Override
    public boolean isMember(Object address) {
      return members().stream()
          .filter(member -> member.state() != MemberState.DEAD)
          .anyMatch(member -> member.gossipAddress().equals(address));
    }

    /** Needs its own thread: it writes to disk, and would time out behind a seed lookup. */
    @Override
    public void keyCommand(long stream, KeyOrder command) {
      Runnable task =
          () -> {
            byte[] reply = KeyCodec.encode(keys.perform(command));
            scheduler.execute(() -> streams.send(stream, reply, true));
          };
      Thread.ofPlatform().daemon().name("keys@" + id.name()).start(task);
    }
  }
}
