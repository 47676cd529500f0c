package io.roster.junit;

import io.roster.core.identity.NodeName;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.junit.internal.LocalPartitions;

/** Nodes that reach each other share one of these, with a full copy of both stores. */
final class Side {

  final InMemoryNameStore names = new InMemoryNameStore();
  final LocalPartitions partitions;

  /** The limit of the memory store, which only Roster's own tests lower. */
  volatile long bytesMax = Long.MAX_VALUE;

  Side() {
    this(new LocalPartitions());
  }

  private Side(LocalPartitions partitions) {
    this.partitions = partitions;
  }

  /** An equal side. */
  Side split() {
    var other = new Side(partitions.split());
    other.names.merge(names);
    return other;
  }

  /** Joins the side of {@code node} by the rules that apply after a real split. */
  void merge(Side other, NodeName node) {
    names.merge(other.names);
    partitions.join(other.partitions, node, StoreAccess.nowMicros());
  }
}
