package io.roster.node.hazelcast;

import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import io.roster.net.wire.WireException;
import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreCodec;
import org.jspecify.annotations.Nullable;

/**
 * Merges two copies of a name after a split. It never removes an entry, which would stay on the
 * backups, and never throws, which would lose the following entries. Hazelcast creates it by its
 * class name.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class NameMergePolicy
    implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object>, TypeIds.IdOnly {

  @Override
  public Object merge(MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
    Object theirs = merging.getDeserializedValue();
    if (existing == null) {
      return theirs;
    }
    Object ours = existing.getDeserializedValue();
    if (!(theirs instanceof byte[] one)) {
      return ours;
    }
    if (!(ours instanceof byte[] other)) {
      return theirs;
    }
    try {
      return StoreCodec.encode(
          StoredName.join(StoreCodec.decodeStored(one), StoreCodec.decodeStored(other)));
    } catch (WireException | RuntimeException e) {
      return ours;
    }
  }

  @Override
  public int getClassId() {
    return TypeIds.NAME_MERGE_POLICY;
  }
}
