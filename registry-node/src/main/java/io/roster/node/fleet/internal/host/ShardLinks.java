package io.roster.node.fleet.internal.host;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Queues;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.fleet.internal.wire.ShardWire;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Sends the frames of shards, and knows which nodes share the store. Thread-safe. */
public final class ShardLinks {

  private static final Logger LOG = Loggers.of(ShardLinks.class);
  private static final int NOTICES_MAX = 1_000;

  /** The linked nodes that have the same store. */
  public final Set<NodeId> peers = ConcurrentHashMap.newKeySet();

  /** The latest kept states. Each new link gets them, because a store can return before a link. */
  private final Queue<ShardTraffic.NewKept> notices =
      Queues.synchronizedQueue(EvictingQueue.create(NOTICES_MAX));

  private final NodeId self;
  private final Transport transport;
  private final Consumer<ShardTraffic> toSelf;

  public ShardLinks(NodeId self, Transport transport, Consumer<ShardTraffic> toSelf) {
    this.self = self;
    this.transport = transport;
    this.toSelf = toSelf;
  }

  /** All linked nodes, with any store. */
  public Set<NodeId> linked() {
    return transport.peers();
  }

  public boolean has(NodeId peer, ClusterFeature feature) {
    return feature.isIn(transport.protocol(peer.name()));
  }

  public void addPeer(NodeId peer) {
    peers.add(peer);
    List.copyOf(notices).forEach(notice -> send(peer, notice));
  }

  /** The link to a crashed node breaks before its names are released. */
  public boolean isReachable(Pid pid) {
    return pid.node().equals(self) || transport.isLinked(pid.node());
  }

  public static Lane laneOf(ShardId shard) {
    return Lane.data(laneKey(shard));
  }

  public static long laneKey(ShardId shard) {
    return shard.hashCode() & Integer.MAX_VALUE;
  }

  /** Tells all nodes, including this one, that the worker has a state to merge. */
  public void announceKept(ProcessName worker) {
    var notice = new ShardTraffic.NewKept(worker);
    notices.add(notice);
    announce(notice);
  }

  /** Tells all nodes, including this one. */
  public void announce(ShardTraffic notice) {
    peers.forEach(peer -> send(peer, notice));
    toSelf.accept(notice);
  }

  /** Returns whether it is on its way. */
  public boolean offer(NodeId to, ShardTraffic.DueIds due) {
    if (to.equals(self)) {
      toSelf.accept(due);
      return true;
    }
    return offer(to, Lane.data(0), due) instanceof Sent.Queued;
  }

  /** Sends a frame that may be refused. */
  public Sent offer(NodeId to, Lane lane, ShardTraffic traffic) {
    return transport.isLinked(to)
        ? transport.send(to.name(), lane, frame(traffic))
        : new Sent.NotConnected();
  }

  /** Sends a cast back to its sender's node, if the budget has room for it. */
  public Sent giveBack(NodeId to, ShardTraffic.Returned cast) {
    return transport.isLinked(to)
        ? transport.sendReply(to.name(), laneOf(cast.letter().shard()), frame(cast))
        : new Sent.NotConnected();
  }

  /** Sends a frame that is lost only with the link. */
  public Sent send(NodeId to, ShardTraffic traffic) {
    Lane lane =
        switch (traffic) {
          case ShardTraffic.Returned(var letter, _) -> laneOf(letter.shard());
          case ShardTraffic.Marker marker -> laneOf(marker.ownership().shard());
          case ShardMessage.Forwarded(Ownership ownership) -> laneOf(ownership.shard());
          default -> Lane.control();
        };
    return transport.isLinked(to)
        ? transport.sendOrBreak(to.name(), lane, frame(traffic))
        : new Sent.NotConnected();
  }

  private static Frame frame(ShardTraffic traffic) {
    return new Frame(Feature.FLEET, ShardWire.encode(traffic));
  }

  public void broadcast(FleetMessage message) {
    ByteString payload = FleetWire.encode(message);
    transport.peers().forEach(peer -> send(peer.name(), payload));
  }

  /** Drops the message if it cannot be sent: the protocol retries. */
  public void send(NodeName to, FleetMessage message) {
    send(to, FleetWire.encode(message));
  }

  private void send(NodeName to, ByteString payload) {
    var sent = transport.send(to, Lane.control(), new Frame(Feature.FLEET, payload));
    if (sent instanceof Sent.TooLarge(long bytes, long bytesMax)) {
      LOG.error(
          "workers: dropped a frame of {} bytes for {}: the limit is {}", bytes, to, bytesMax);
    }
  }
}
