package io.roster.net.transport.netty;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.PendingHandshakes;
import io.roster.net.transport.RefusalLog;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkMessage.Route;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links over TCP, and the port that peers and clients dial. Thread-safe.
 *
 * <p>A peer that {@link #connect} names is dialled for as long as it is not forgotten; a peer that
 * dials is taken whether it is named or not. Close it with {@link #close}, which blocks until all
 * links have ended.
 */
public final class NettyTransport implements Transport, ClientPort, AutoCloseable {

  /** The oldest version of the protocol that this end speaks. */
  public static final int PROTOCOL_OLDEST = Handshake.PROTOCOL_MIN;

  /** The newest version of the protocol that this end speaks. */
  public static final int PROTOCOL_NEWEST = Handshake.PROTOCOL_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(NettyTransport.class);
  private static final int IO_THREADS = Math.min(4, Runtime.getRuntime().availableProcessors());
  private static final long CLOSE_SECONDS = 5;

  /** Connections that have proved nothing yet. */
  private static final int NEWCOMERS_MAX = 1024;

  /** Clients behind one address may all return at once after a restart. */
  private static final int NEWCOMERS_PER_ADDRESS_MAX = 256;

  private final NodeId self;
  private final LinkOptions options;
  private final EventLoops loops;
  private final Channels channels;
  private final Dialer dialer;
  private final LinkTable table;
  private final ClientDoor clients;
  private final SecureRandom random = new SecureRandom();

  /** Guarded by itself. */
  private final PendingHandshakes<Channel> newcomers =
      new PendingHandshakes<>(NEWCOMERS_PER_ADDRESS_MAX);

  /** By the number of their feature. */
  private final AtomicReferenceArray<@Nullable Handler> handlers =
      new AtomicReferenceArray<>(
          Stream.of(Feature.values()).mapToInt(Feature::number).max().orElse(0) + 1);

  private final RefusalLog refusals = new RefusalLog();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Channel server;

  private record Handler(Feature feature, FrameListener listener) {}

  private NettyTransport(NodeId self, InetSocketAddress bind, LinkOptions options)
      throws BindException {
    this.self = self;
    this.options = options;
    this.channels = new Channels(options);
    this.loops = EventLoops.start(IO_THREADS, self.name().value());
    this.dialer = new Dialer(self, options, loops, channels);
    this.table = new LinkTable(self, options, dialer, this::onData);
    this.clients = new ClientDoor(self, options);

    this.server = listen(bind);
  }

  /**
   * Takes the port; nobody is let in before {@link #open}. So every part can say what it listens to
   * before the first frame comes, also when peers dial this port because an earlier start had it.
   *
   * @param self this start of this node
   * @param bind the address to listen on; port 0 takes a free one
   * @throws BindException if the address cannot be had, for instance because the port is in use
   */
  public static NettyTransport bind(NodeId self, InetSocketAddress bind, LinkOptions options)
      throws BindException {
    return new NettyTransport(self, bind, options);
  }

  /** {@link #bind} and {@link #open} in one. */
  public static NettyTransport start(NodeId self, InetSocketAddress bind, LinkOptions options)
      throws BindException {
    var transport = bind(self, bind, options);
    transport.open();
    return transport;
  }

  /** Lets peers and clients in. */
  public void open() {
    server.config().setAutoRead(true);
    var _ =
        server
            .eventLoop()
            .scheduleWithFixedDelay(
                () ->
                    refusals
                        .due(System.nanoTime())
                        .forEach(line -> LOG.warn("{}: refused {}", self, line)),
                1,
                1,
                TimeUnit.MINUTES);
  }

  private Channel listen(InetSocketAddress address) throws BindException {
    var bound =
        new ServerBootstrap()
            .group(loops.group())
            .channel(loops.server())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.SO_BACKLOG, 1024)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (bound.isSuccess()) {
      return bound.channel();
    }
    var _ = table.close();
    var _ = loops.group().shutdownGracefully(0, 1, TimeUnit.SECONDS);
    var failure =
        new BindException(
            "link port "
                + address.getHostString()
                + ":"
                + address.getPort()
                + ": expected to listen on it, got: "
                + Causes.text(bound.cause()));
    failure.initCause(bound.cause());
    throw failure;
  }

  private void accept(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer)) {
      var _ = channel.close(); // It is closed already.
      return;
    }
    makeRoomFor(channel, peer.getAddress())
        .ifPresent(
            eldest -> {
              var _ = eldest.close();
            });
    var _ = channel.closeFuture().addListener(_ -> proven(channel));
    channels.prepareAccepted(
        channel,
        new AcceptHandshake(
            self,
            options,
            random,
            refusals,
            (hello, lane, answer) -> {
              proven(channel);
              onProven(hello, lane, answer);
            }));
  }

  private Optional<Channel> makeRoomFor(Channel channel, InetAddress from) {
    synchronized (newcomers) {
      return newcomers.admit(channel, from, NEWCOMERS_MAX);
    }
  }

  private void proven(Channel channel) {
    synchronized (newcomers) {
      newcomers.remove(channel);
    }
  }

  private void onProven(
      Hello hello,
      io.roster.net.transport.netty.LaneConnection lane,
      Consumer<Optional<Refused>> answer) {
    switch (hello.dialler()) {
      case Dialler.Node _
          when hello.route() instanceof Route.Onward onward && !hello.laneInfo().isData() ->
          dialer.relay(lane.channel(), onward, table.routes(), answer);
      case Dialler.Node _ -> table.onProven(hello, lane, answer);
      case Dialler.Client _ -> clients.onProven(hello, lane, answer);
    }
  }

  /** Where this node listens. */
  public InetSocketAddress localAddress() {
    return (InetSocketAddress) server.localAddress();
  }

  /**
   * Dials {@code peer} until there is a link, and again whenever it is lost. A later start of the
   * same name, or another address, replaces the earlier wish.
   *
   * @param peer that start; a later one that answers is taken as well
   * @param address its link port
   */
  public void connect(NodeId peer, InetSocketAddress address) {
    if (peer.name().equals(self.name())) {
      throw new IllegalArgumentException("expected another node than " + self + ", got: " + peer);
    }
    table.want(peer, address);
  }

  /** Dials no start of {@code peer} any more, and ends the link if there is one. */
  public void forget(NodeName peer) {
    table.forget(peer, Long.MAX_VALUE, "forgotten");
  }

  /** The same for {@code peer} and earlier starts of its name; a later one is left alone. */
  public void forget(NodeId peer) {
    table.forget(peer.name(), peer.incarnation(), "forgotten");
  }

  /**
   * Ends the link to {@code peer} or an earlier start of its name, if there is one. A peer that is
   * wanted is dialled again, but through relays only after the next {@link #connect}.
   *
   * @param reason why, for the log
   */
  public void disconnect(NodeId peer, String reason) {
    table.disconnect(peer, reason);
  }

  /**
   * Ends the link to {@code peer}, which is then dialled as after any loss. Returns whether there
   * was one.
   */
  public boolean reset(NodeName peer) {
    var link = table.up(peer);
    link.ifPresent(up -> table.breakLink(up, "disconnected on request"));
    return link.isPresent();
  }

  /** Neither dials nor accepts nodes any more. Links that are up stay. */
  public void makeNoLinks() {
    table.makeNoLinks();
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public Set<NodeId> peers() {
    return table.allUp().stream().map(Link::peer).collect(Collectors.toUnmodifiableSet());
  }

  /** The peers that this node cannot reach directly, each with the node that relays its link. */
  public Map<NodeName, NodeName> relays() {
    return table.routes().relays();
  }

  /** Why there is no link to a peer that is dialled; without peers that have one. */
  public Map<NodeName, LinkProblem> problems() {
    return table.problems();
  }

  @Override
  public int protocol(NodeName peer) {
    var link = table.up(peer);
    return link.isPresent() ? link.get().protocol() : Handshake.PROTOCOL_MIN;
  }

  @Override
  public Sent send(NodeName peer, Lane lane, Frame frame) {
    var link = table.up(peer);
    if (link.isEmpty()) {
      return new Sent.NotConnected();
    }
    return link.get().lane(lane).offer(frame.feature().number(), frame.payload(), 0);
  }

  @Override
  public Sent sendOrBreak(NodeName peer, Lane lane, Frame frame) {
    var link = table.up(peer);
    if (link.isEmpty()) {
      return new Sent.NotConnected();
    }
    var offered =
        link.get()
            .lane(lane)
            .offer(frame.feature().number(), frame.payload(), options.limits().bufferBytesMax());
    if (offered instanceof Sent.Overloaded(long buffered)) {
      table.breakLink(link.get(), "too slow: " + buffered + " bytes wait");
      return new Sent.NotConnected();
    }
    return offered;
  }

  @Override
  public void onFrames(Feature feature, FrameListener listener) {
    if (!handlers.compareAndSet(feature.number(), null, new Handler(feature, listener))) {
      throw new IllegalStateException("feature " + feature + ": has a listener already");
    }
  }

  private void onData(NodeId from, Data data) {
    var handler =
        data.feature() >= 0 && data.feature() < handlers.length()
            ? handlers.get(data.feature())
            : null;
    if (handler == null) {
      LOG.debug("{}: frame of feature {} from {} has no taker", self, data.feature(), from);
      return;
    }
    try {
      handler.listener.onFrame(from, new Frame(handler.feature, data.payload()));
    } catch (RuntimeException e) {
      LOG.error("{}: the listener of {} failed on a frame from {}", self, handler.feature, from, e);
    }
  }

  @Override
  public void onLinks(LinkListener listener) {
    table.listen(listener);
  }

  @Override
  public void onClients(ClientListener listener) {
    clients.listen(listener);
  }

  /** Says farewell to every peer and client, and waits up to five seconds for the end. */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    var _ = server.close().awaitUninterruptibly();
    clients.close(self + " is closing");
    try {
      table.close().orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      LOG.warn("{}: links did not end within {} s", self, CLOSE_SECONDS, e);
    }
    var _ = loops.group().shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
