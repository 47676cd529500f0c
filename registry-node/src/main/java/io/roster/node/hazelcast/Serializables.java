package io.roster.node.hazelcast;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.operation.MultipleEntryOperation;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializableFactory;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.query.Predicate;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Set;

/** Creates the objects that members exchange by type id, so no class is loaded by name. */
final class Serializables implements DataSerializableFactory {

  static final int FACTORY_ID = 7_031;
  static final int NAME_BATCH = 1;
  static final int NAME_MERGE_POLICY = 2;
  static final int RECORD_BATCH = 3;
  static final int RECORD_MERGE_POLICY = 4;
  static final int REPLICATED_BATCH = 5;
  static final int KEPT_RECORDS = 6;
  static final int COPY_COMMANDS = 7;
  static final int COPY_OUTCOMES = 8;
  static final int COPY_BACKUP = 9;
  static final int COPY_WHOLE = 10;
  static final int NAME_WRITES = 11;

  @Override
  public IdentifiedDataSerializable create(int typeId) {
    return switch (typeId) {
      case NAME_BATCH -> new Batch<>(Schema.NAMES);
      case NAME_MERGE_POLICY -> new NameMergePolicy();
      case RECORD_BATCH -> new Batch<>(Schema.RECORDS);
      case RECORD_MERGE_POLICY -> new RecordMergePolicy();
      case REPLICATED_BATCH -> new ReplicatedBatch();
      case KEPT_RECORDS -> new KeptRecords();
      case COPY_COMMANDS -> new CopyOperations.Commands();
      case COPY_OUTCOMES -> new CopyOperations.Outcomes();
      case COPY_BACKUP -> new CopyOperations.Backup();
      case COPY_WHOLE -> new CopyOperations.Whole();
      case NAME_WRITES -> new NameWrites();
      default ->
          throw new IllegalArgumentException(
              "expected a type from %d to %d, got: %d".formatted(NAME_BATCH, NAME_WRITES, typeId));
    };
  }

  /** An object that is sent as its type id only. */
  interface Stateless extends IdentifiedDataSerializable {
    @Override
    default int getFactoryId() {
      return FACTORY_ID;
    }

    @Override
    default void writeData(ObjectDataOutput out) {}

    @Override
    default void readData(ObjectDataInput in) {}
  }

  /** Selects the records that keep a state for an operator. */
  static final class KeptRecords implements Predicate<String, byte[]>, Stateless {

    private static final long serialVersionUID = 1;

    static WorkerRecord decode(byte[] stored) {
      try {
        return Schema.RECORDS.values().decode(stored);
      } catch (IOException e) {
        throw new UncheckedIOException("expected a worker's record", e);
      }
    }

    @Override
    public boolean apply(Map.Entry<String, byte[]> entry) {
      return decode(entry.getValue()).hasKept();
    }

    @Override
    public int getClassId() {
      return KEPT_RECORDS;
    }
  }

  /** Runs a {@link Batch} and waits for the synchronous backups, which its superclass does not. */
  static final class ReplicatedBatch extends MultipleEntryOperation {

    ReplicatedBatch() {}

    ReplicatedBatch(String map, Set<Data> keys, Batch<?, ?, ?> batch) {
      super(map, keys, batch);
    }

    @Override
    public int getSyncBackupCount() {
      return mapContainer.getBackupCount();
    }

    @Override
    public int getAsyncBackupCount() {
      return mapContainer.getAsyncBackupCount();
    }

    @Override
    public int getFactoryId() {
      return FACTORY_ID;
    }

    @Override
    public int getClassId() {
      return REPLICATED_BATCH;
    }
  }
}
