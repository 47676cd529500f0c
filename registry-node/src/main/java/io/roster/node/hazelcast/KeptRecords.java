package io.roster.node.hazelcast;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.query.Predicate;
import io.roster.node.fleet.internal.record.WorkerRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Selects the records that keep a state for an operator. Each member looks at its own. */
final class KeptRecords implements Predicate<String, byte[]>, IdentifiedDataSerializable {

  private static final long serialVersionUID = 1;

  static WorkerRecord decode(byte[] stored) {
    try {
      return Schemas.RECORDS.values().decode(stored);
    } catch (IOException e) {
      throw new UncheckedIOException("expected a worker's record", e);
    }
  }

  @Override
  public boolean apply(Map.Entry<String, byte[]> entry) {
    return decode(entry.getValue()).hasKept();
  }

  @Override
  public void writeData(ObjectDataOutput out) {
    // Has no fields.
  }

  @Override
  public void readData(ObjectDataInput in) {
    // Has no fields.
  }

  @Override
  public int getFactoryId() {
    return Serializables.FACTORY_ID;
  }

  @Override
  public int getClassId() {
    return Serializables.KEPT_RECORDS;
  }
}
