package io.roster.node.hazelcast;

import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Merges two copies of an entry after a split. It never removes an entry, which would stay on the
 * backups, and never throws, which would lose the following entries.
 */
interface JoinPolicy
    extends SplitBrainMergePolicy<Object, MergingValue<Object>, Object>, Serializables.Stateless {

  Schema<?, ?, ?> schema();

  @Override
  default Object merge(MergingValue<Object> merging, @Nullable MergingValue<Object> existing) {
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
      return schema().join(one, other);
    } catch (IOException | RuntimeException e) {
      return ours;
    }
  }
}
