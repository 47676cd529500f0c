package io.roster.net.transport.internal.netty;

import com.google.common.collect.Streams;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.net.internal.detour.Detour;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.internal.link.LinkEffect;
import io.roster.net.transport.internal.link.LinkMachine;
import io.roster.net.transport.internal.netty.DialHandshake.Callbacks;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Owns the event loops of a node or client, and opens its connections. Thread-safe. */
final class Connector {

  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(256 << 10, 1 << 20);

  /**
   * A socket would take megabytes, which small frames could not overtake, and behind which a slow
   * peer would seem to read nothing. The limit does not apply to the bytes in flight.
   */
  private static final long UNSENT_BYTES_MAX = SendBuffer.PROMPT_BYTES;

  /** Shorter than the handshake timeout, so that the dialler can try another relay. */
  private static final Duration RELAY_CONNECT_TIMEOUT = Duration.ofSeconds(1);

  private static final LaneInfo NO_LINK = new LaneInfo(0, 0, 1, Optional.empty());

  /** Linux has this option since 6.15. Its lowest value is a second. */
  static final ChannelOption<Integer> TCP_RTO_MAX_MS =
      new IntegerUnixChannelOption("TCP_RTO_MAX_MS", 6, 44);

  /**
   * With retransmissions each second, Linux gives up after 14 s. The heartbeats must do so first.
   */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private final EventLoopGroup loops;
  private final Dialler self;
  private final String name;
  private final LinkOptions options;
  private final TlsTasks tlsTasks = new TlsTasks();

  /** The oldest protocol that a node at the other end may have. */
  volatile int protocolMin = ClusterFeature.OLDEST;

  Connector(Dialler self, String name, LinkOptions options, int threads) {
    this.self = self;
    this.name = name;
    this.options = options;
    IoHandlerFactory guarded = loop -> new CloseGuard(ioHandlers().newHandler(loop));
    loops = new MultiThreadIoEventLoopGroup(threads, threads("link-io", name), guarded);
  }

  static IoHandlerFactory ioHandlers() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  static ThreadFactory threads(String role, String owner) {
    var next = new AtomicInteger();
    return ContextLoader.current()
        .threads(
            task ->
                Thread.ofPlatform()
                    .daemon()
                    .name(role + "-" + next.getAndIncrement() + "@" + owner)
                    .unstarted(task));
  }

  /** Binds a port, which accepts connections once auto-read is on. A failure closes this object. */
  Channel bind(InetSocketAddress address, Consumer<Channel> onAccepted) throws BindException {
    var bound =
        new ServerBootstrap()
            .group(loops)
            .channel(
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.SO_BACKLOG, 1024)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(initializer(true, onAccepted))
            .bind(address)
            .awaitUninterruptibly();
    if (bound.isSuccess()) {
      return bound.channel();
    }
    close();
    var failure =
        new BindException(
            "link port %s: expected to listen on it, got: %s"
                .formatted(
                    NetUtil.toSocketAddressString(address.getHostString(), address.getPort()),
                    Causes.text(bound.cause())));
    failure.initCause(bound.cause());
    throw failure;
  }

  /** Runs {@code task} on an event loop. A client has only one. */
  void execute(Runnable task) {
    loops.execute(task);
  }

  /** Opens a client's connection. */
  Channel dial(InetSocketAddress address, Callbacks callbacks) {
    var handshake = handshake(NO_LINK, new Route.Direct(), null, callbacks);
    return connect(loops, address, options.times().handshake(), handshake, callbacks.onFailed());
  }

  /** Opens one lane of a link. */
  void dial(LinkEffect.Dial dial, Callbacks callbacks) {
    var peer = dial.link().peer();
    var handler = handshake(dial.info(), dial.route(), peer, callbacks);
    if (dial.route() instanceof Route.Via) {
      handler = viaRelay(peer.name(), LinkMachine.RELAYS_MAX - 1, handler, callbacks.onFailed());
    }
    connect(loops, dial.address(), dial.connectTimeout(), handler, callbacks.onFailed());
  }

  /** Connects {@code inbound} to the next hop. Call it on the event loop of {@code inbound}. */
  void relay(LaneConnection inbound, LinkEffect.Relay relay) {
    var target = relay.request().target();
    BiConsumer<RefusalCode, String> refuse =
        (code, detail) ->
            inbound.refuse(RefusalCode.NO_ROUTE, name + " cannot reach " + target + ": " + detail);
    var handler = Splice.onceActive(inbound.channel, inbound::accept);
    if (!relay.isLastHop()) {
      handler = viaRelay(target, relay.request().relaysLeft() - 1, handler, refuse);
    }
    connect(inbound.channel.eventLoop(), relay.nextHop(), RELAY_CONNECT_TIMEOUT, handler, refuse);
  }

  /** A handshake with a relay. After it, {@code next} talks to the target. */
  private ChannelHandler viaRelay(
      NodeName target,
      int relaysLeft,
      ChannelHandler next,
      BiConsumer<RefusalCode, String> onFailed) {
    BiConsumer<LaneConnection, NodeId> onOpen =
        (lane, node) -> {
          lane.channel.pipeline().replace(lane, "relayed", next);
          lane.channel.config().setAutoRead(true);
        };
    var route = new Route.Onward(target, relaysLeft);
    return handshake(NO_LINK, route, null, new Callbacks(() -> {}, onOpen, onFailed));
  }

  private ChannelHandler handshake(
      LaneInfo info, Route route, @Nullable NodeId expected, Callbacks callbacks) {
    var hello = Handshake.hello(options, protocolMin, self, info, route);
    return new DialHandshake(options, hello, expected, callbacks);
  }

  private Channel connect(
      EventLoopGroup group,
      InetSocketAddress address,
      Duration timeout,
      ChannelHandler handler,
      BiConsumer<RefusalCode, String> onFailed) {
    return new Bootstrap()
        .group(group)
        .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
        .handler(initializer(false, channel -> channel.pipeline().addLast(handler)))
        .connect(address)
        .addListener(
            (ChannelFuture connected) -> {
              if (connected.isSuccess()) {
                limitBackoff(connected.channel());
              } else {
                onFailed.accept(RefusalCode.OTHER, Causes.text(connected.cause()));
              }
            })
        .channel();
  }

  /** Sets up TLS, if there are certificates, and framing. */
  private ChannelHandler initializer(boolean isServer, Consumer<Channel> then) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        var pipeline = channel.pipeline();
        var certificates = options.certificates();
        if (isServer) {
          limitBackoff(channel);
          pipeline.addLast(
              new TlsDetector(certificates.map(own -> () -> tls(channel, own.serverEngine()))));
        } else {
          certificates.ifPresent(own -> pipeline.addLast(tls(channel, own.clientEngine())));
          // A client in a node's JVM reaches all nodes too.
          if (self instanceof Dialler.Node) {
            Detour.OF_THIS_JVM.ifPresent(detour -> detour.divertConnection(channel));
          }
        }
        channel.config().setWriteBufferWaterMark(WATER_MARK);
        // Only with epoll. Other channels ignore it.
        channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES_MAX);
        pipeline.addLast(new FrameDecoder());
        then.accept(channel);
      }
    };
  }

  /**
   * TCP retransmits 1.5 s after a cut, and then only after 3.1 s. So a cut that is just too short
   * for a failover would delay messages for longer than a failover does.
   */
  private void limitBackoff(Channel channel) {
    var times = options.times();
    if (times.heartbeat().compareTo(SILENCE_MAX.dividedBy(times.missedHeartbeatsMax() + 2L)) <= 0) {
      try {
        channel.config().setOption(TCP_RTO_MAX_MS, 1_000);
      } catch (ChannelException unsupported) {
        // An older kernel keeps its own times, as other systems do.
      }
    }
  }

  private SslHandler tls(Channel channel, SSLEngine engine) {
    var handler = new SslHandler(engine, tlsTasks.of(channel));
    handler.setHandshakeTimeoutMillis(options.times().handshake().toMillis());
    return handler;
  }

  /** Waits for the event loops to stop, unless a callback on one of them calls it. */
  void close() {
    var stopped = loops.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    if (Streams.stream(loops).noneMatch(loop -> loop.inEventLoop())) {
      var unused = stopped.awaitUninterruptibly();
    }
  }
}
