package io.roster.node.fleet.internal.standin;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.net.membership.Member;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * Answers in place of the shards while nodes without shards run the workers, or might. Once
 * inactive, it stays so. The defaults are those of a node that needs none. Thread-safe.
 */
public interface StandIn {

  StandIn NONE = new StandIn() {};

  /** Its progress in words, and whether any node runs workers. */
  record Status(boolean isServing, String detail) {}

  /** The workers that it answers for. */
  interface Listing {
    /** The shard that a worker is going to have. */
    Optional<ShardId> shardOf(ProcessName name);

    /** Sorted by name. */
    List<WorkerView> all();

    Optional<WorkerView> find(ProcessName name);

    /** The states that are kept for an operator. Blocks. */
    List<Kept.Summary> kept();
  }

  /** Whether a member is of a version without shards. */
  static boolean isOld(Member member) {
    return !ClusterFeature.SHARDED_MEMORY_STORE.isIn(member.metadata().protocols().newest());
  }

  default boolean isActive() {
    return false;
  }

  /** Whether this node has all that it needs to serve callers. */
  default boolean isReady() {
    return true;
  }

  /** What it does or waits for, while it is active. */
  default Optional<String> obstacle() {
    return Optional.empty();
  }

  /** Present while it is active. */
  default Optional<Listing> listing() {
    return Optional.empty();
  }

  /** Empty unless it is active, and knows that the workers come from old nodes. */
  default Optional<Status> status() {
    return Optional.empty();
  }

  /** Takes an envelope, if it is active. */
  default boolean offer(ShardId shard, ShardEnvelope envelope) {
    return false;
  }

  /** Takes a start or a stop, if it is active. */
  default boolean offer(FleetRequest request) {
    return false;
  }

  /** Returns whether the peer must not receive the id of this node's store. */
  default boolean onLinkUp(NodeId peer) {
    return false;
  }

  /** Another node delays the next start of a worker, so its senders need not wait. */
  default void onCannotStart(ProcessName worker, String reason) {}

  /**
   * Hands the workers to the shards although old nodes have failed instead of leaving. Blocks
   * briefly.
   *
   * @throws IllegalStateException if nothing waits for that, or an old node is up
   */
  default void finish() {
    throw new IllegalStateException("expected an upgrade that waits, got: none");
  }

  /** Fails what still waits. */
  default void close(CallFailure failure) {}
}
