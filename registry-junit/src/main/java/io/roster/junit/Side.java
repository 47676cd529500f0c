package io.roster.junit;

import io.roster.node.fleet.internal.record.InMemoryRecordStore;
import io.roster.node.names.internal.InMemoryNameStore;

/** Nodes that reach each other share one of these, with a full copy of both stores. */
final class Side {

  final InMemoryNameStore names = new InMemoryNameStore();
  final InMemoryRecordStore records = new InMemoryRecordStore();

  /** Joins the records of {@code other} by the rules that Hazelcast applies after a split. */
  void merge(Side other) {
    names.merge(other.names);
    records.merge(other.records);
  }
}
