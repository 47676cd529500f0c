package io.roster.testkit.gossip;

import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.testkit.sim.SimNetwork;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Simulated TCP streams, which deliver in order, are refused or time out. */
final class SimStreams {

  private final GossipSim cluster;
  private final SimNetwork<InetSocketAddress> network;
  private final Duration timeout;
  private final Map<End, Pipe> ends = new HashMap<>();

  /** Streams whose first message has not arrived. */
  private final Set<End> opening = new HashSet<>();

  private record End(SimNode node, long stream) {}

  /** One direction of a stream. */
  private static final class Pipe {
    final End to;
    long lastArrivalNanos = Long.MIN_VALUE;

    Pipe(End to) {
      this.to = to;
    }
  }

  SimStreams(GossipSim cluster, SimNetwork<InetSocketAddress> network, Duration timeout) {
    this.cluster = cluster;
    this.network = network;
    this.timeout = timeout;
  }

  void open(SimNode node, long stream, InetSocketAddress to, StreamMessage first) {
    var opener = new End(node, stream);
    opening.add(opener);
    // The acceptor's challenge precedes the first message.
    cluster
        .simulation()
        .after(
            network.handshake().plus(network.delay()),
            () ->
                network.connected(
                    node.address(),
                    to,
                    timeout,
                    Long.MIN_VALUE,
                    () -> arrive(opener, to, first),
                    () -> fail(opener, false)));
  }

  void write(SimNode node, long stream, StreamMessage message, boolean last) {
    var from = new End(node, stream);
    var pipe = ends.get(from);
    if (pipe == null) {
      return;
    }
    transmit(from, pipe, message);
    if (last) {
      ends.remove(from);
    }
  }

  void close(SimNode node, long stream) {
    var end = new End(node, stream);
    opening.remove(end);
    var pipe = ends.remove(end);
    if (pipe != null) {
      var other = pipe.to;
      network.connected(
          node.address(),
          other.node().address(),
          timeout,
          pipe.lastArrivalNanos,
          () -> fail(other, false),
          () -> {});
    }
  }

  private void arrive(End opener, InetSocketAddress to, StreamMessage first) {
    if (!opening.remove(opener)) {
      return;
    }
    var peer = cluster.at(to).orElse(null);
    if (peer == null || peer.state() == SimNode.State.CRASHED) {
      cluster.simulation().after(timeout, () -> fail(opener, false));
      return;
    }
    if (peer.state() == SimNode.State.KILLED || peer.state() == SimNode.State.LEFT) {
      network.connected(
          to,
          opener.node().address(),
          timeout,
          Long.MIN_VALUE,
          () -> fail(opener, true),
          () -> fail(opener, false));
      return;
    }
    var acceptor = new End(peer, peer.nextAccepted());
    ends.put(opener, new Pipe(acceptor));
    ends.put(acceptor, new Pipe(opener));
    // The kernel accepts a connection even if the process is paused.
    opener.node().receive(new GossipInput.StreamAccepted(opener.stream()));
    cluster
        .simulation()
        .after(
            timeout,
            () -> {
              ends.remove(acceptor);
              if (ends.containsKey(opener)) {
                fail(opener, false);
              }
            });
    int bytes = cluster.bytesOf(first);
    opener.node().countBytes(bytes);
    peer.countBytes(bytes);
    peer.receive(new GossipInput.StreamReceived(acceptor.stream(), first));
  }

  private void transmit(End from, Pipe pipe, StreamMessage message) {
    var to = pipe.to;
    int bytes = cluster.bytesOf(message);
    from.node().countBytes(bytes);
    pipe.lastArrivalNanos =
        network.connected(
            from.node().address(),
            to.node().address(),
            timeout,
            pipe.lastArrivalNanos,
            () -> {
              if (ends.containsKey(to)) {
                to.node().countBytes(bytes);
                to.node().receive(new GossipInput.StreamReceived(to.stream(), message));
              }
            },
            () -> fail(to, false));
  }

  private void fail(End end, boolean refused) {
    opening.remove(end);
    ends.remove(end);
    if (end.stream() > 0) {
      end.node().receive(new GossipInput.StreamFailed(end.stream(), refused));
    }
  }
}
