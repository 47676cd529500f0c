package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.side.SideMessage;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the {@link ShardNode}s of a cluster tell each other. A link may lose any of it. */
public sealed interface ShardMessage extends ShardTraffic {

  record OfSide(SideMessage message) implements ShardMessage {}

  /**
   * The types that the sender can run, and those of them that are exclusive.
   *
   * @param versions the version of each type's states; empty from a node of release 7
   */
  record Types(Set<String> aliases, Set<String> exclusive, Map<String, Integer> versions)
      implements ShardMessage {}

  /** The highest version that the states in each of these shards may have. */
  record Versions(Map<ShardId, Integer> shards) implements ShardMessage {}

  /** The sender takes envelopes under these ownerships. */
  record Owns(List<Ownership> ownerships) implements ShardMessage {}

  /** The sender has seen these ownerships in the store. */
  record Learned(List<Ownership> ownerships) implements ShardMessage {}

  /** These declared workers have ended. */
  record Gone(List<Ownership> ownerships) implements ShardMessage {}

  /** The sender has dropped some of the receiver's messages, or has changed the store. */
  record Resend() implements ShardMessage {}

  /** A step of the hand-over of the shard that its source has opened under {@code ownership}. */
  sealed interface Handover extends ShardMessage {
    Ownership ownership();
  }

  /** The source has stored these workers and sealed the shard. */
  record Offer(Ownership ownership, List<ProcessName> workers) implements Handover {}

  /** The target has opened the shard, with one process for each worker of the offer. */
  record Taken(Ownership ownership, long term, List<Long> serials) implements Handover {}

  /** The target has not opened the shard. */
  record Declined(Ownership ownership) implements Handover {}

  /** Follows the last message that the source has forwarded, on the same lane. */
  record Forwarded(Ownership ownership) implements Handover {}

  /** The workers run on the target, which is ready for more. */
  record Settled(Ownership ownership) implements Handover {}
}
