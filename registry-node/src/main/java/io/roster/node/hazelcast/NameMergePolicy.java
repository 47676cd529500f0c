package io.roster.node.hazelcast;

/**
 * The {@link JoinPolicy} of names. Hazelcast creates it by its class name.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class NameMergePolicy implements JoinPolicy {

  @Override
  public Schema<?, ?, ?> schema() {
    return Schema.NAMES;
  }

  @Override
  public int getClassId() {
    return Serializables.NAME_MERGE_POLICY;
  }
}
