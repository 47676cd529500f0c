package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.roster.core.identity.NodeId;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.transport.internal.netty.Outgoing.Urgency;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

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
  private final boolean hasTls;

  /** Those that wait for their turn or their outcome. */
  private final Set<Dial> dials = ConcurrentHashMap.newKeySet();

  /** {@code label} identifies the client in the nodes' logs. */
  public NettyClientDialer(String label, LinkOptions options) {
    times = options.times();
    hasTls = options.certificates().isPresent();
    connector = new Connector(new Dialler.Client(label), label, options, 1);
  }

  @Override
  public void dial(InetSocketAddress address, Listener listener) {
    var dial = new Dial(address, listener);
    dials.add(dial);
    if (hasTls) {
      DialQueue.OF_THIS_JVM.add(address, dial);
    } else {
      dial.run();
    }
  }

  @Override
  public void close() {
    dials.forEach(Dial::end);
    connector.close();
  }

  private final class Dial implements Runnable {
    private final InetSocketAddress address;
    private final Listener listener;

    /** Null until its turn. Confined to the event loop. */
    private @Nullable Channel channel;

    Dial(InetSocketAddress address, Listener listener) {
      this.address = address;
      this.listener = listener;
    }

    @Override
    public void run() {
      try {
        connector.execute(this::connect);
      } catch (RejectedExecutionException closed) {
        end();
      }
    }

    private void connect() {
      if (dials.contains(this)) {
        var callbacks = new DialHandshake.Callbacks(() -> {}, this::onOpen, this::onFailed);
        channel = connector.dial(address, callbacks);
      } else {
        end(); // it may have entered the queue after its end
      }
    }

    private void onOpen(LaneConnection lane, NodeId node) {
      end();
      new OpenConnection(node, lane).start(listener);
    }

    private void onFailed(RefusalCode code, String detail) {
      end();
      listener.onFailed(code.isPermanent(), detail);
    }

    void abandon() {
      if (channel == null) {
        onFailed(RefusalCode.OTHER, "another node has accepted the client");
      } else if (channel.isActive()) {
        // Bypasses TLS, whose alert the node would log as a refusal.
        var unused = channel.pipeline().firstContext().close();
      }
    }

    void end() {
      dials.remove(this);
      DialQueue.OF_THIS_JVM.remove(address, this);
    }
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
      List<Dial> others = List.copyOf(dials);
      listener.onOpen(this);
      if (!isClosed) {
        others.forEach(Dial::abandon);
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
      return send(payload, 0);
    }

    @Override
    public Sent send(ByteString payload, long key) {
      return lane.send(Feature.CLIENT, payload, key);
    }

    @Override
    public Sent sendVital(ByteString payload) {
      return lane.send(Feature.CLIENT.number(), payload, 0, Urgency.VITAL);
    }

    @Override
    public void close() {
      isClosed = true;
      lane.close("closed by the client");
    }
  }
}
