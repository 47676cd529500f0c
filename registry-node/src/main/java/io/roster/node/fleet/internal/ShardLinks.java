package io.roster.node.fleet.internal;

import static io.roster.node.fleet.internal.ShardSetup.MEMORY;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Queues;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.FleetMessage.Failed.Kind;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.wire.DesiredWire;
import io.roster.node.fleet.internal.wire.FleetWire;
import io.roster.node.fleet.internal.wire.ShardWire;
import io.roster.node.names.internal.WorkerNames;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends and receives the frames of shards, and knows which nodes share the store. Thread-safe. */
final class ShardLinks {

  private static final Logger LOG = LoggerFactory.getLogger(ShardLinks.class);
  private static final int NOTICES_MAX = 1_000;

  /** The linked nodes that have the same store. */
  final Set<NodeId> peers = ConcurrentHashMap.newKeySet();

  /** The linked nodes that have named their store. */
  final Set<NodeId> heard = ConcurrentHashMap.newKeySet();

  final AtomicLong framesRefused = new AtomicLong();

  /** The latest kept states. Each new link gets them, because a store can return before a link. */
  private final Queue<ShardTraffic.NewKept> notices =
      Queues.synchronizedQueue(EvictingQueue.create(NOTICES_MAX));

  private final ShardHost host;
  private final WorkerRuntime runtime;
  private final Transport transport;

  ShardLinks(ShardHost host) {
    this.host = host;
    runtime = host.runtime;
    transport = runtime.ports.transport();
  }

  void listen() {
    transport.onFrames(Feature.FLEET, this::onFrame);
    transport.onLinks(Transport.LinkListener.of(this::onLinkUp, this::onLinkDown));
  }

  private void onLinkUp(NodeId peer) {
    if (host.upgrade.isEmpty() || !host.upgrade.get().onLinkUp(peer)) {
      host.freeze.tell(peer);
      runtime.send(peer.name(), new FleetMessage.Store(host.setup.storeId()));
    }
  }

  private void onLinkDown(NodeId peer) {
    peers.remove(peer);
    heard.remove(peer);
    host.freeze.onLinkDown(peer);
    if (!runtime.isUp(peer)) {
      host.releaseNames(peer);
    }
    host.execute(() -> host.node.onLinkDown(peer));
  }

  private void onStore(NodeId peer, String id) {
    if (id.equals(host.setup.storeId())) {
      peers.add(peer);
      List.copyOf(notices).forEach(notice -> send(peer, notice));
      host.execute(
          () -> {
            host.node.onLinkUp(peer);
            host.names.onLinkUp(peer);
          });
    } else if (!heard.contains(peer)) {
      Optional<String> own = host.setup.database().map(Database::location);
      String database = own.isEmpty() ? "a database" : "another database";
      runtime.onOtherStore(
          peer, own.orElse(MEMORY), id.isEmpty() || id.equals(MEMORY) ? MEMORY : database);
    }
    heard.add(peer);
  }

  private void onFrame(NodeId from, Frame frame) {
    try {
      ShardTraffic traffic = ShardWire.decode(frame.payload()).orElse(null);
      if (traffic != null) {
        onTraffic(from, traffic);
        return;
      }
      FleetMessage message = FleetWire.decode(frame.payload()).orElse(null);
      if (message != null) {
        onMessage(from, message);
        return;
      }
      DesiredMessage ofOldNodes = DesiredWire.decode(frame.payload());
      host.upgrade.ifPresentOrElse(it -> it.onMessage(from, ofOldNodes), () -> onStore(from, ""));
    } catch (WireException e) {
      framesRefused.incrementAndGet();
      LOG.warn("workers: dropped an invalid frame from {}: {}", from, e.getMessage());
    }
  }

  private void onMessage(NodeId from, FleetMessage message) {
    switch (message) {
      case FleetMessage.Store(String id) -> onStore(from, id);
      case FleetMessage.Probe probe -> runtime.probes.deliver(probe);
      case FleetMessage.CallFailed failed -> runtime.probes.deliver(failed);
      case FleetMessage.Failed(var name, String reason, Kind kind) -> {
        if (kind != Kind.STILL_CANNOT_START) {
          runtime.failures.add(name, reason, kind == Kind.CANNOT_START);
        }
        if (kind != Kind.RESTARTS) {
          host.upgrading().ifPresent(upgrade -> upgrade.onCannotStart(name, reason));
        }
      }
    }
  }

  /** Takes a message of any node, including this one. */
  void onTraffic(NodeId from, ShardTraffic traffic) {
    switch (traffic) {
      case ShardTraffic.Letter letter -> host.parcels.onLetter(from, letter);
      case ShardTraffic.Returned(var letter, boolean wasHandled) ->
          host.parcels.onReturned(letter, wasHandled);
      case ShardTraffic.Refusal refusal -> host.parcels.onRefusal(refusal);
      case ShardTraffic.Marker(Header lease, boolean isBack) when isBack ->
          host.router.onMarker(lease.shard(), lease.term());
      case ShardTraffic.Marker marker -> send(from, new ShardTraffic.Marker(marker.lease(), true));
      case ShardTraffic.Names(boolean isFirst, boolean isLast, var updates) -> {
        // Not on the part: a reply may follow, and its receiver may look the name up.
        host.names.table.onReport(from, isFirst, isLast, heeded(from, updates));
        host.names.table.announceEvents();
      }
      case ShardTraffic.FirstStart start ->
          host.execute(() -> host.starts.onFirstStart(from, start));
      case ShardTraffic.StartFailed failed -> host.execute(() -> host.starts.onStartFailed(failed));
      case ShardTraffic.NewKept(var worker) -> host.addresses.slotOf(worker).ifPresent(Slot::load);
      case ShardTraffic.Frozen frozen -> host.freeze.onFrozen(from, frozen);
      case ShardMessage.Resend message ->
          host.execute(
              () -> {
                host.node.onMessage(from, message);
                host.names.onLinkUp(from);
              });
      case ShardMessage message -> host.execute(() -> host.node.onMessage(from, message));
    }
  }

  /** The end of a worker counts on any side. */
  private List<WorkerNames.Update> heeded(NodeId from, List<WorkerNames.Update> updates) {
    return updates.isEmpty() || host.node.side.heeds(from)
        ? updates
        : updates.stream().filter(update -> update.serial() == 0).toList();
  }

  // Sending

  /** Tells all nodes, including this one, that the worker has a state to merge. */
  void announceKept(ProcessName worker) {
    var notice = new ShardTraffic.NewKept(worker);
    notices.add(notice);
    announce(notice);
  }

  /** Tells all nodes, including this one. */
  void announce(ShardTraffic notice) {
    peers.forEach(peer -> send(peer, notice));
    onTraffic(runtime.system.node(), notice);
  }

  /** Sends a frame that may be refused. */
  Sent offer(NodeId to, Lane lane, ShardTraffic traffic) {
    return transport.isLinked(to)
        ? transport.send(to.name(), lane, new Frame(Feature.FLEET, ShardWire.encode(traffic)))
        : new Sent.NotConnected();
  }

  /** Sends a frame that is lost only with the link. */
  Sent send(NodeId to, ShardTraffic traffic) {
    Lane lane =
        switch (traffic) {
          case ShardTraffic.Returned(var letter, _) -> Parcels.laneOf(letter.shard());
          case ShardTraffic.Marker marker -> Parcels.laneOf(marker.lease().shard());
          case ShardMessage.Forwarded(Header lease) -> Parcels.laneOf(lease.shard());
          default -> Lane.control();
        };
    return transport.isLinked(to)
        ? transport.sendOrBreak(
            to.name(), lane, new Frame(Feature.FLEET, ShardWire.encode(traffic)))
        : new Sent.NotConnected();
  }
}
