package io.roster.node.hazelcast;

import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.hazelcast.internal.names.HazelcastNameStore;

/**
 * The {@link JoinPolicy} of names. Hazelcast creates it by its class name.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class NameMergePolicy implements JoinPolicy {

  @Override
  public Schema<?, ?, ?> schema() {
    return new Schema<>(HazelcastNameStore.SCHEMA);
  }

  @Override
  public int getClassId() {
    return TypeIds.NAME_MERGE_POLICY;
  }
}
