package io.roster.node.hazelcast;

import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.hazelcast.internal.workers.HazelcastRecordStore;

/**
 * The {@link JoinPolicy} of workers' records. Hazelcast creates it by its class name.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class RecordMergePolicy implements JoinPolicy {

  @Override
  public Schema<?, ?, ?> schema() {
    return new Schema<>(HazelcastRecordStore.SCHEMA);
  }

  @Override
  public int getClassId() {
    return TypeIds.RECORD_MERGE_POLICY;
  }
}
