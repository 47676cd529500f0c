package io.roster.node.hazelcast;

import com.hazelcast.nio.serialization.DataSerializableFactory;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.hazelcast.internal.names.NameWrites;
import io.roster.node.hazelcast.internal.workers.CopyOperations;
import java.util.List;

/** Creates the objects that members exchange by type id, so no class is loaded by name. */
final class Serializables implements DataSerializableFactory {

  @Override
  public IdentifiedDataSerializable create(int typeId) {
    return switch (typeId) {
      case TypeIds.NAME_MERGE_POLICY -> new NameMergePolicy();
      case TypeIds.COPY_COMMANDS -> new CopyOperations.Commands(List.of());
      case TypeIds.COPY_OUTCOMES -> new CopyOperations.Outcomes(List.of());
      case TypeIds.COPY_BACKUP -> new CopyOperations.Backup(List.of());
      case TypeIds.COPY_WHOLE -> new CopyOperations.Whole(List.of());
      case TypeIds.NAME_WRITES -> new NameWrites();
      default -> throw new IllegalArgumentException("expected a type of Roster, got: " + typeId);
    };
  }
}
