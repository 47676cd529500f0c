package io.roster.node.hazelcast.internal;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.operation.MultipleEntryOperation;
import java.util.Set;

/** Runs a {@link Batch} and waits for the synchronous backups, which its superclass does not. */
public final class ReplicatedBatch extends MultipleEntryOperation {

  public ReplicatedBatch() {}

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
    return TypeIds.FACTORY_ID;
  }

  @Override
  public int getClassId() {
    return TypeIds.REPLICATED_BATCH;
  }
}
