package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.internal.log.Loggers;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.PendingHandshakes;
import io.roster.net.transport.RefusalLog;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.transport.internal.link.LinkInput;
import io.roster.net.transport.internal.netty.Outgoing.Urgency;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Links over TCP, and the port for nodes and clients. It dials the peers passed to {@link #connect}
 * and accepts any authenticated peer. Thread-safe.
 */
public final class NettyTransport implements Transport, ClientPort, AutoCloseable {

  private static final Logger LOG = Loggers.of(NettyTransport.class);
  private static final int IO_THREADS = Math.min(4, Runtime.getRuntime().availableProcessors());

  private static final int HANDSHAKES_MAX = 1024;

  /** High, because all clients behind one address may reconnect together. */
  private static final int HANDSHAKES_PER_ADDRESS_MAX = 256;

  /** For fewer receivers, a change of threads would take about as long as the sends. */
  static final int FAN_OUT_MIN = 1_024;

  /** These two are no {@link Feature}, because that enum is released. */
  private static final int HEALTH_FEATURE = 9;

  private static final int ECHO_FEATURE = 10;

  private final NodeId self;
  private final LinkOptions options;
  private final Connector connector;
  private final LinkHost links;
  private final ClientSessions clients;
  private final PendingHandshakes<Channel> handshakes =
      new PendingHandshakes<>(HANDSHAKES_PER_ADDRESS_MAX);

  /** Indexed by feature number. */
  private final AtomicReferenceArray<@Nullable Handler> handlers =
      new AtomicReferenceArray<>(
          Stream.of(Feature.values()).mapToInt(Feature::number).max().orElse(0) + 1);

  /** Listeners decode the application's messages, often on a thread that all nodes share. */
  private final ContextLoader loader = ContextLoader.current();

  private final RefusalLog refusals = new RefusalLog();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Channel server;
  private volatile BiConsumer<NodeId, ByteString> healthListener = (from, payload) -> {};
  private volatile BiConsumer<NodeId, ByteString> echoListener = (from, payload) -> {};

  /** Has at most one thread for each connection. Busy virtual threads must not stop a link. */
  private final ExecutorService fanOuts;

  private record Handler(Feature feature, FrameListener listener) {}

  private NettyTransport(NodeId self, InetSocketAddress address, LinkOptions options)
      throws BindException {
    this.self = self;
    fanOuts = Executors.newCachedThreadPool(Connector.threads("fan-out", self.name().value()));
    this.options = options;
    connector = new Connector(new Dialler.Node(self), self.name().value(), options, IO_THREADS);
    links = new LinkHost(self, options, connector, this::onData);
    clients = new ClientSessions(self, options.times());
    server = connector.bind(address, this::onAccepted);
  }

  /** Binds the port but accepts nothing until {@link #open}, so listeners can register first. */
  public static NettyTransport bind(NodeId self, InetSocketAddress address, LinkOptions options)
      throws BindException {
    return new NettyTransport(self, address, options);
  }

  /** Makes the buffers of later connections draw from a budget. */
  public void drawFrom(ByteBudget budget) {
    links.budget = budget;
    clients.drawFrom(budget);
  }

  public void open() {
    server.config().setAutoRead(true);
    Runnable log = () -> AcceptHandshake.logRefusals(self, refusals);
    var unused = server.eventLoop().scheduleWithFixedDelay(log, 1, 1, TimeUnit.MINUTES);
  }

  private void onAccepted(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer)) {
      var unused = channel.close(); // The peer has already disconnected.
      return;
    }
    var evicted = handshakes.admit(channel, peer.getAddress(), HANDSHAKES_MAX);
    if (evicted.isPresent()) {
      var unused = evicted.get().close();
    }
    var unused = channel.closeFuture().addListener(closed -> handshakes.remove(channel));
    channel
        .pipeline()
        .addLast(
            new AcceptHandshake(
                self, options, connector.protocolMin, refusals, this::onAuthenticated));
  }

  private void onAuthenticated(Hello hello, LaneConnection lane) {
    handshakes.remove(lane.channel);
    switch (hello.dialler()) {
      case Dialler.Node(var peer) ->
          links.send(new LinkInput.Incoming(peer, hello.laneInfo(), hello.route(), lane));
      case Dialler.Client(var label) -> clients.onAuthenticated(label, lane);
    }
  }

  public InetSocketAddress localAddress() {
    return (InetSocketAddress) server.localAddress();
  }

  /** Keeps a link to {@code peer} or a later incarnation. Replaces an earlier address. */
  public void connect(NodeId peer, InetSocketAddress address) {
    if (peer.name().equals(self.name())) {
      throw new IllegalArgumentException(self + " cannot connect to its own name: " + peer);
    }
    links.send(new LinkInput.Connect(peer, address));
  }

  /** Refuses the links of later incarnations of a voter, until one is admitted in its turn. */
  public void admit(NodeId voter) {
    links.send(new LinkInput.Admit(voter));
  }

  /** Closes the link to {@code peer} or an earlier incarnation, and stops dialling it. */
  public void forget(NodeId peer) {
    links.send(new LinkInput.Forget(peer));
  }

  /**
   * Aborts the link to {@code peer} or an earlier incarnation. Redials use no relay until the next
   * {@link #connect}.
   */
  public void disconnect(NodeId peer, String reason) {
    links.send(new LinkInput.Disconnect(peer, reason));
  }

  /** Closes the link to {@code peer} and redials as usual. Returns whether there was a link. */
  public boolean reset(NodeName peer) {
    var open = links.open.get(peer);
    if (open != null) {
      links.send(new LinkInput.Broken(open.link(), "disconnected on request"));
    }
    return open != null;
  }

  /** The peers with a direct link on which no lane has received anything for this long. */
  public Set<NodeId> silentPeers(Duration time) {
    return links.open.values().stream()
        .filter(open -> open.relay().isEmpty())
        .filter(open -> open.lanes().stream().allMatch(lane -> lane.isSilentFor(time)))
        .map(open -> open.link().peer())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Aborts the direct link to {@code peer}, and dials it through a relay at once. */
  public void reroute(NodeId peer) {
    links.send(new LinkInput.Reroute(peer));
  }

  /** Closes and refuses the links to nodes without this protocol. It does not affect clients. */
  public void requireProtocol(int oldest) {
    connector.protocolMin = Math.max(oldest, ClusterFeature.OLDEST);
    peers().stream().map(NodeId::name).filter(it -> protocol(it) < oldest).forEach(this::reset);
  }

  /** The oldest protocol that a linked node may have. */
  public int oldestProtocol() {
    return connector.protocolMin;
  }

  /** Stops dialling and accepting nodes. Existing links stay up. */
  public void stopLinking() {
    links.send(new LinkInput.StopLinking());
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public boolean isLinked(NodeId peer) {
    var open = links.open.get(peer.name());
    return open != null && open.link().peer().equals(peer);
  }

  @Override
  public Set<NodeId> peers() {
    return links.open.values().stream()
        .map(open -> open.link().peer())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The relay of each peer whose link has one. */
  public Map<NodeName, NodeName> relays() {
    var relays = new TreeMap<NodeName, NodeName>();
    links.open.forEach((peer, open) -> open.relay().ifPresent(relay -> relays.put(peer, relay)));
    return relays;
  }

  /** The last dial failure of each peer without a link. */
  public Map<NodeName, LinkProblem> problems() {
    return Map.copyOf(links.problems);
  }

  @Override
  public int protocol(NodeName peer) {
    return links.protocols.getOrDefault(peer, ClusterFeature.OLDEST);
  }

  @Override
  public Sent send(NodeName peer, Lane lane, Frame frame) {
    var urgency = lane instanceof Lane.Control ? Urgency.CONTROL : Urgency.MESSAGE;
    return send(links.open.get(peer), lane, frame.feature().number(), frame.payload(), urgency);
  }

  @Override
  public Sent sendReply(NodeName peer, Lane lane, Frame frame) {
    var open = links.open.get(peer);
    return send(open, lane, frame.feature().number(), frame.payload(), Urgency.REPLY);
  }

  private static Sent send(
      LinkHost.@Nullable OpenLink open,
      Lane lane,
      int feature,
      ByteString payload,
      Urgency urgency) {
    long key = lane instanceof Lane.Data data ? data.key() : 0;
    return open == null
        ? new Sent.NotConnected()
        : open.connection(lane).send(feature, payload, key, urgency);
  }

  @Override
  public Sent sendWithNext(NodeName peer, Frame frame) {
    var open = links.open.get(peer);
    return open == null
        ? new Sent.NotConnected()
        : open.connection(Lane.control()).sendWithNext(frame.feature(), frame.payload());
  }

  @Override
  public Sent sendAtOnce(NodeName peer, Frame frame) {
    var open = links.open.get(peer);
    return open == null
        ? new Sent.NotConnected()
        : open.connection(Lane.control()).sendAtOnce(frame.feature(), frame.payload());
  }

  @Override
  public void flush() {
    links.open.forEach((peer, open) -> open.connection(Lane.control()).flush());
  }

  @Override
  public double fill(NodeName peer, Lane lane) {
    var open = links.open.get(peer);
    return open == null ? 0 : open.connection(lane).fill();
  }

  @Override
  public Sent sendOrBreak(NodeName peer, Lane lane, Frame frame) {
    var open = links.open.get(peer);
    if (open == null) {
      return new Sent.NotConnected();
    }
    var sent = send(open, lane, frame.feature().number(), frame.payload(), Urgency.VITAL);
    if (sent instanceof Sent.Overloaded(long bytes)) {
      links.send(new LinkInput.Broken(open.link(), "send buffer full: " + bytes + " bytes"));
      return new Sent.NotConnected();
    }
    return sent;
  }

  @Override
  public void onFrames(Feature feature, FrameListener listener) {
    if (!handlers.compareAndSet(feature.number(), null, new Handler(feature, listener))) {
      throw new IllegalStateException("feature " + feature + " already has a listener");
    }
  }

  /** Sends a probe for sick nodes, or its reply, if there is a link. */
  public void sendHealth(NodeName peer, Lane lane, ByteString payload) {
    var unused = send(links.open.get(peer), lane, HEALTH_FEATURE, payload, Urgency.VITAL);
  }

  /** The bytes that the current link to {@code peer} has carried, in both directions. */
  public long movedBytes(NodeName peer) {
    var open = links.open.get(peer);
    return open == null ? 0 : open.lanes().stream().mapToLong(LaneConnection::movedBytes).sum();
  }

  /** Sets the receiver of {@link #sendHealth}, which must not block. */
  public void onHealthFrames(BiConsumer<NodeId, ByteString> listener) {
    healthListener = listener;
  }

  /** The connections of each link. */
  public int laneCount() {
    return options.limits().dataLanes() + 1;
  }

  /** Sends a probe or its echo on one of the {@link #laneCount} connections, if there is a link. */
  public void sendEcho(NodeName peer, int lane, ByteString payload) {
    var open = links.open.get(peer);
    if (open != null && lane >= 0 && lane < open.lanes().size()) {
      var unused =
          open.lanes().get(lane).send(ECHO_FEATURE, payload, Outgoing.BEHIND_ALL, Urgency.MESSAGE);
    }
  }

  /** Sets the receiver of {@link #sendEcho}, which must not block. */
  public void onEchoFrames(BiConsumer<NodeId, ByteString> listener) {
    echoListener = listener;
  }

  @SuppressWarnings("try") // the scope only needs closing
  private void onData(NodeId from, Data data) {
    int feature = data.feature();
    if (feature == HEALTH_FEATURE) {
      healthListener.accept(from, data.payload());
      return;
    }
    if (feature == ECHO_FEATURE) {
      echoListener.accept(from, data.payload());
      return;
    }
    var handler = feature >= 0 && feature < handlers.length() ? handlers.get(feature) : null;
    if (handler == null) {
      LOG.debug("{}: dropped a frame from {}: no handler for feature {}", self, from, feature);
      return;
    }
    try (var scope = loader.enter()) {
      handler.listener.onFrame(from, new Frame(handler.feature, data.payload()));
    } catch (RuntimeException e) {
      LOG.error("{}: failed to handle a {} frame from {}", self, handler.feature, from, e);
    }
  }

  @Override
  public void fanOut(int receivers, Runnable send) {
    if (receivers < FAN_OUT_MIN) {
      send.run();
    } else {
      HeldFrames.finishOn(fanOuts, () -> runGuarded(send));
    }
  }

  private void runGuarded(Runnable send) {
    try {
      send.run();
    } catch (RuntimeException e) {
      LOG.error("{}: failed to pass a frame on to its receivers", self, e);
    }
  }

  @Override
  public void onLinks(LinkListener listener) {
    links.listeners.add(listener);
  }

  @Override
  public void onClients(ClientListener listener) {
    clients.listen(listener);
  }

  /** Closes all connections, and waits up to five seconds for the links to go down. */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    var unused = server.close().awaitUninterruptibly();
    clients.close();
    links.shutdown();
    connector.close();
    fanOuts.shutdown();
  }
}
