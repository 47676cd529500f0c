package io.roster.node.hazelcast.internal.names;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.operation.MapOperation;
import com.hazelcast.map.impl.operation.PutAllBackupOperation;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.impl.operationservice.BackupAwareOperation;
import com.hazelcast.spi.impl.operationservice.MutatingOperation;
import com.hazelcast.spi.impl.operationservice.Operation;
import io.roster.net.wire.WireException;
import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Applies operations to the names of one partition, and sends the backups the resulting records. An
 * entry processor would decode and decide again on each backup.
 */
public final class NameWrites extends MapOperation
    implements BackupAwareOperation, MutatingOperation {

  /** Longer than most splits. */
  private static final long TOMBSTONE_MILLIS = TimeUnit.HOURS.toMillis(24);

  private List<StoreOperation> operations = List.of();
  private List<StoreAnswer> answers = List.of();

  /** The key, value, record and expiry of each entry, as the backup operation wants them. */
  private final List<Object> entries = new ArrayList<>();

  public NameWrites() {}

  NameWrites(String map, List<StoreOperation> operations) {
    super(map);
    this.operations = operations;
  }

  @Override
  protected void runInternal() {
    entries.clear(); // a local operation is retried as the same object
    answers = new ArrayList<>(operations.size());
    try {
      long floor = new Tombstones(recordStore).floor();
      for (StoreOperation operation : operations) {
        answers.add(apply(operation.withFloor(floor)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private StoreAnswer apply(StoreOperation operation) throws IOException {
    Data key = mapServiceContext.toData(operation.name().value());
    Record<?> record = recordStore.getRecordOrNull(key, false);
    var applied = operation.apply(record == null ? Optional.empty() : Optional.of(decode(record)));
    if (applied.next().isPresent()) {
      StoredName next = applied.next().get();
      Data value = mapServiceContext.toData(StoreCodec.encode(next));
      recordStore.set(key, value, next.isHeld() ? 0 : TOMBSTONE_MILLIS, Record.UNSET);
      backUp(key, record == null ? recordStore.getRecord(key) : record);
    } else if (record != null && !(applied.answer() instanceof StoreAnswer.Taken)) {
      backUp(key, record); // the backup may have missed an earlier try
    }
    return applied.answer();
  }

  private StoredName decode(Record<?> record) throws IOException {
    return HazelcastNameStore.decode((byte[]) mapServiceContext.toObject(record.getValue()));
  }

  private void backUp(Data key, Record<?> record) {
    var expiry = recordStore.getExpirySystem().getExpiryMetadata(key);
    Collections.addAll(entries, key, mapServiceContext.toData(record.getValue()), record, expiry);
  }

  @Override
  public Object getResponse() {
    return StoreCodec.encodeAnswers(operations, answers);
  }

  /** Even without a change: a primary that was replaced gets no reply from its backup. */
  @Override
  public boolean shouldBackup() {
    return true;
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
  public Operation getBackupOperation() {
    return new PutAllBackupOperation(name, new ArrayList<>(entries), false);
  }

  @Override
  public int getFactoryId() {
    return TypeIds.FACTORY_ID;
  }

  @Override
  public int getClassId() {
    return TypeIds.NAME_WRITES;
  }

  @Override
  protected void writeInternal(ObjectDataOutput out) throws IOException {
    super.writeInternal(out);
    out.writeByteArray(StoreCodec.encodeOperations(operations));
  }

  @Override
  protected void readInternal(ObjectDataInput in) throws IOException {
    super.readInternal(in);
    try {
      operations = StoreCodec.decodeOperations(TypeIds.readBytes(in));
    } catch (WireException e) {
      throw new IOException(e);
    }
  }
}
