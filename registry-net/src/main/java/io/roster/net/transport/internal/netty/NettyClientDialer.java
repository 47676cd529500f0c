package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.roster.core.identity.NodeId;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.wire.LinkMessage.Dialler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects a client to nodes over TCP. Thread-safe.
 *
 * <p>Once the client keeps a connection, its other handshakes fail. It dials several nodes if they
 * are slow, which would multiply their work.
 */
public final class NettyClientDialer implements ClientDialer {

  /** Clients send heartbeats more often than nodes, because no gossip reports failures to them. */
  private static final int HEARTBEAT_FACTOR = 4;

  private final LinkTimes times;
  private final Connector connector;
  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

  /** {@code label} identifies the client in the nodes' logs. */
  public NettyClientDialer(String label, LinkOptions options) {
    times = options.times();
    connector = new Connector(new Dialler.Client(label), label, options, 1);
  }

  @Override
  public void dial(InetSocketAddress address, Listener listener) {
    Channel channel =
        connector.dial(
            address,
            new DialHandshake.Callbacks(
                () -> {},
                (lane, node) -> new OpenConnection(node, lane).start(listener),
                (code, detail) -> listener.onFailed(code.isPermanent(), detail)));
    channels.add(channel);
    var unused = channel.closeFuture().addListener(closed -> channels.remove(channel));
  }

  private static void abandonHandshake(Channel channel) {
    if (channel.isActive() && channel.pipeline().get(DialHandshake.class) != null) {
      // Bypasses TLS, whose alert the node would log as a refusal.
      var unused = channel.pipeline().firstContext().close();
    }
  }

  @Override
  public void close() {
    connector.close();
  }

  private final class OpenConnection implements NodeConnection {
    private final NodeId node;
    private final LaneConnection lane;
    private volatile boolean isClosed;
    private int unanswered;
    private int silentIntervals;

    OpenConnection(NodeId node, LaneConnection lane) {
      this.node = node;
      this.lane = lane;
    }

    void start(Listener listener) {
      lane.attach(
          data -> listener.onFrame(data.payload()), () -> unanswered = 0, listener::onClosed);
      List<Channel> dialed = List.copyOf(channels);
      listener.onOpen(this);
      if (!isClosed) {
        dialed.forEach(NettyClientDialer::abandonHandshake);
      }
      lane.open();
      lane.every(times.heartbeat().dividedBy(HEARTBEAT_FACTOR), this::heartbeat);
    }

    /**
     * Counts replies, because one direction may recover seconds before the other. Also requires
     * silence, because on a slow network a reply waits behind the node's other frames.
     */
    private void heartbeat() {
      silentIntervals = lane.pollActivity() ? 0 : silentIntervals + 1;
      if (unanswered > times.missedHeartbeatsMax() && silentIntervals > 1) {
        var unused = lane.stop("no reply to " + unanswered + " heartbeats", true);
      } else {
        unanswered++;
        lane.sendHeartbeat();
      }
    }

    @Override
    public NodeId node() {
      return node;
    }

    @Override
    public Sent send(ByteString payload) {
      return lane.send(Feature.CLIENT, payload, 0);
    }

    @Override
    public void close() {
      isClosed = true;
      lane.close("closed by the client");
    }
  }
}
