package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the logic of shards needs of a real or simulated node. Nothing blocks. */
public interface ShardEnvironment extends Shard.Host {

  /** What the logic needs to know of a registered type. */
  record Type(boolean isPerId, boolean holdsAnswers, boolean isMovable) {}

  /** A hand-over to or from {@code peer}. */
  record Moving(NodeId peer, boolean isLeaving, List<ProcessName> workers, long startNanos) {}

  NodeId self();

  long nowNanos();

  /** The wall clock. */
  long nowMicros();

  /** Whether moves would be slow now. */
  default boolean isRebalancing() {
    return false;
  }

  /** Whether a leaving node has to keep this shard for now. */
  default boolean isNeeded(ShardId shard) {
    return false;
  }

  /** Until then, a request to the store would be repeated without end. */
  default boolean isStoreStarted() {
    return true;
  }

  /** The exception: this blocks, on a thread of the store. */
  default List<Ownership> readHeaders(WorkerStore store) throws StoreException {
    return store.headers();
  }

  /** See {@link WorkingSide.Host#hasEras}. */
  default boolean hasEras(NodeId node) {
    return true;
  }

  Type type(String alias);

  /** Whether so many more processes can start. */
  boolean hasRoomFor(int workers);

  /** The linked nodes that use the same store. */
  Set<NodeId> peers();

  Sent send(NodeId to, ShardTraffic message);

  /** Why the envelopes for a shard cannot be sent, for their senders. */
  String obstacle(ShardId shard);

  /** {@code failure} is empty if the shard has moved. */
  void onMoveEnded(Moving move, Optional<String> failure);

  /** The workers of a shard stop instead of moving. */
  void onShutDown(int workers);
}
