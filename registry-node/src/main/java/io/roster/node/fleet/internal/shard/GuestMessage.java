package io.roster.node.fleet.internal.shard;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.NodeTable;

/** What a guest of the memory store and its peers send each other. */
public sealed interface GuestMessage extends ShardTraffic {

  /**
   * The members of the sender's store. A guest repeats it, and the other nodes reply with theirs.
   */
  record View(NodeTable.Side store, boolean isGuest) implements GuestMessage {}

  record Command(long id, int partition, ByteString command) implements GuestMessage {}

  record Outcome(long id, ByteString outcome) implements GuestMessage {}
}
