package io.roster.net.transport.netty;

import com.google.protobuf.ByteString;
import io.netty.bootstrap.Bootstrap;
import io.roster.core.identity.NodeId;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.wire.LinkMessage.Data;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Heartbeat;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Dials nodes from outside the cluster. Thread-safe. */
public final class NettyClientDialer implements ClientDialer {

  /**
   * How many times as often as a node a client says that it lives, and expects an answer. Gossip
   * tells nodes that one of them stands still; a client has to notice by itself.
   */
  private static final int BEATS = 4;

  private final String label;
  private final LinkOptions options;
  private final EventLoops loops;
  private final Channels channels;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param label what the client calls itself, for the nodes' logs
   */
  public NettyClientDialer(String label, LinkOptions options) {
    this.label = label;
    this.options = options;
    this.channels = new Channels(options);
    this.loops = EventLoops.start(1, label);
  }

  @Override
  public void dial(InetSocketAddress address, Listener listener) {
    var hello =
        new Hello(
            Handshake.PROTOCOL_MIN,
            Handshake.PROTOCOL_MAX,
            options.cluster(),
            new Dialler.Client(label),
            new LaneInfo(0, 0, 1, Optional.empty()),
            Handshake.nonce(random));
    var outcome =
        new DialHandshake.Outcome() {
          @Override
          public void onOpen(LaneConnection lane, NodeId peer) {
            var line = new Line(peer, lane, listener);
            lane.ownedBy(line);
            listener.onOpen(line);
            lane.open();
            lane.every(options.times().beat().dividedBy(BEATS), line::beat);
          }

          @Override
          public void onFailed(RefusalCode code, String detail) {
            listener.onFailed(code.isLasting(), detail);
          }
        };
    channels.dial(
        new Bootstrap().group(loops.group()).channel(loops.client()),
        address,
        options.times().handshake(),
        new DialHandshake(options, hello, Optional.empty(), outcome),
        outcome::onFailed);
  }

  @Override
  public void close() {
    var _ = loops.group().shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private final class Line implements NodeConnection, LaneConnection.Owner {

    private final NodeId node;
    private final LaneConnection lane;
    private final Listener listener;

    /** Since the node last answered one. */
    private int unansweredBeats;

    /** Since anything last came. */
    private int silentBeats;

    Line(NodeId node, LaneConnection lane, Listener listener) {
      this.node = node;
      this.lane = lane;
      this.listener = listener;
    }

    /*
     * After a short failure of the network, one direction may work again seconds before the other.
     * And the answer to a beat waits behind everything that the node sends, which takes long on a slow
     * network.
     */
    void beat() {
      silentBeats = lane.takeHeard() ? 0 : silentBeats + 1;
      if (unansweredBeats > options.times().silentBeatsMax() && silentBeats > 1) {
        lane.drop("no answer to " + unansweredBeats + " beats", () -> {});
      } else {
        unansweredBeats++;
        lane.say(new Heartbeat());
      }
    }

    @Override
    public NodeId node() {
      return node;
    }

    @Override
    public Sent send(ByteString payload) {
      return lane.offer(Feature.CLIENT.number(), payload, 0);
    }

    @Override
    public void close() {
      lane.shut("closed by the client", () -> {});
    }

    @Override
    public void onData(LaneConnection from, Data data) {
      listener.onFrame(data.payload());
    }

    @Override
    public void onBeat(LaneConnection from) {
      unansweredBeats = 0;
    }

    @Override
    public void onClosed(LaneConnection from, String reason) {
      listener.onClosed(reason);
    }
  }
}
