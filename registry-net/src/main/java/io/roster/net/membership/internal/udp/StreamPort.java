package io.roster.net.membership.internal.udp;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.detour.Detour;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.net.transport.PendingHandshakes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The TCP streams by ID: positive if outgoing, negative if accepted. Confined to the gossip thread.
 */
final class StreamPort {

  private static final Logger LOG = Loggers.of(StreamPort.class);
  private static final int ACCEPTED_MAX = 128;
  private static final int UNANSWERED_MAX = 1_024;
  private static final int UNANSWERED_SUSPICIOUS = 5;

  /** Many nodes may share an address and connect at once, as in tests. */
  private static final int PENDING_PER_ADDRESS_MAX = 32;

  interface Receiver {
    void handle(GossipInput input);

    void keyCommand(long stream, KeyOrder command);

    /** Whether a member is at that address and not dead. */
    boolean isMember(Object address);
  }

  private final EventLoop loop;
  final Ciphers ciphers;
  private final Outbound outbound;
  final Duration timeout;
  final GossipCounters counters;
  private final Receiver receiver;
  private final Map<Long, Channel> channels = new HashMap<>();
  private final PendingHandshakes<Long> unauthenticated =
      new PendingHandshakes<>(PENDING_PER_ADDRESS_MAX);
  private final Map<Object, Integer> unanswered = new HashMap<>();
  private long lastAccepted;
  private int accepted;

  StreamPort(
      EventLoop loop,
      Ciphers ciphers,
      Outbound outbound,
      Duration timeout,
      GossipCounters counters,
      Receiver receiver) {
    this.loop = loop;
    this.ciphers = ciphers;
    this.outbound = outbound;
    this.timeout = timeout;
    this.counters = counters;
    this.receiver = receiver;
  }

  void open(long stream, InetSocketAddress to, StreamMessage first) {
    counters.streamsOpened.increment();
    var handler = new StreamHandler(stream, this, first);
    var bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(timeout.toMillis()))
            .handler(
                initializer(
                    channel -> {
                      Detour.OF_THIS_JVM.ifPresent(detour -> detour.divertConnection(channel));
                      handler.install(channel.pipeline());
                    }));
    ChannelFuture connecting = outbound.connect(bootstrap, to);
    channels.put(stream, connecting.channel());
    connecting.addListener(
        done -> {
          if (!done.isSuccess()) {
            closed(stream, SocketErrors.isRefused(done.cause()));
          } else if (channels.containsKey(stream)) {
            receiver.handle(new GossipInput.StreamAccepted(stream));
          }
        });
  }

  ChannelInitializer<Channel> acceptor() {
    return initializer(this::accept);
  }

  private void accept(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer)
        || !makeRoom(peer.getAddress())) {
      var unused = channel.close();
      return;
    }
    long stream = --lastAccepted;
    accepted++;
    counters.streamsAccepted.increment();
    channels.put(stream, channel);
    unauthenticated.add(stream, peer.getAddress());
    channel.closeFuture().addListener(closed -> ended(stream));
    new StreamHandler(stream, this, null).install(channel.pipeline());
  }

  void send(long stream, byte[] message, boolean last) {
    var channel = channels.get(stream);
    if (channel == null) {
      return;
    }
    var handler = channel.pipeline().get(StreamHandler.class);
    if (handler != null) {
      handler.send(channel, message, last);
    }
    if (last) {
      channels.remove(stream);
    }
  }

  /** The receiver gets no further input from this stream. */
  void close(long stream) {
    var channel = channels.remove(stream);
    if (channel != null) {
      var unused = channel.close();
    }
  }

  void closeAll() {
    List.copyOf(channels.keySet()).forEach(this::close);
  }

  void received(long stream, StreamMessage message) {
    if (channels.containsKey(stream)) {
      receiver.handle(new GossipInput.StreamReceived(stream, message));
    }
  }

  void keyCommand(long stream, KeyOrder command) {
    if (channels.containsKey(stream)) {
      receiver.keyCommand(stream, command);
    }
  }

  void authenticated(long stream) {
    unauthenticated.remove(stream);
  }

  void closed(long stream, boolean refused) {
    if (channels.remove(stream) != null) {
      receiver.handle(new GossipInput.StreamFailed(stream, refused));
    }
  }

  boolean isOpen(long stream) {
    return channels.containsKey(stream);
  }

  /**
   * A stream closed before the peer authenticated. A busy, starting or stopping node can cause this
   * too, so only the fifth time is logged, and only for non-members.
   */
  void unanswered(@Nullable Object peer) {
    if (peer == null) {
      return;
    }
    if (receiver.isMember(peer)) {
      unanswered.remove(peer);
      return;
    }
    if (unanswered.size() >= UNANSWERED_MAX) {
      unanswered.clear();
    }
    if (unanswered.merge(peer, 1, Integer::sum) != UNANSWERED_SUSPICIOUS) {
      return;
    }
    LOG.warn(
        "{} closes gossip streams without a reply: it may have another cluster name or key", peer);
  }

  /** Evicts unauthenticated streams, so that they cannot block members. */
  private boolean makeRoom(InetAddress from) {
    unauthenticated.evictionFor(from).ifPresent(this::close);
    if (accepted >= ACCEPTED_MAX) {
      unauthenticated.oldest().ifPresent(this::close);
    }
    return accepted < ACCEPTED_MAX;
  }

  private void ended(long stream) {
    accepted--;
    unauthenticated.remove(stream);
  }

  private static ChannelInitializer<Channel> initializer(Consumer<Channel> setup) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        setup.accept(channel);
      }
    };
  }
}
