package io.roster.node.hazelcast.internal.workers;

import com.hazelcast.query.Predicate;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.hazelcast.internal.TypeIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Selects the records that keep a state for an operator. */
public final class KeptRecords implements Predicate<String, byte[]>, TypeIds.IdOnly {

  private static final long serialVersionUID = 1;

  static WorkerRecord decode(byte[] stored) {
    try {
      return HazelcastRecordStore.SCHEMA.values().decode(stored);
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
    return TypeIds.KEPT_RECORDS;
  }
}
