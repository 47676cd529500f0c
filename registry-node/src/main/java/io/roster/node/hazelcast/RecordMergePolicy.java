package io.roster.node.hazelcast;

/**
 * The {@link JoinPolicy} of workers' records. Hazelcast creates it by its class name.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class RecordMergePolicy implements JoinPolicy {

  @Override
  public Schema<?, ?, ?> schema() {
    return Schema.RECORDS;
  }

  @Override
  public int getClassId() {
    return Serializables.RECORD_MERGE_POLICY;
  }
}
