package io.roster.node.hazelcast.internal;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;

/** Identifies the objects that members exchange. The numbers are part of the wire format. */
public final class TypeIds {
  public static final int FACTORY_ID = 7_031;
  public static final int NAME_BATCH = 1;
  public static final int NAME_MERGE_POLICY = 2;
  public static final int RECORD_BATCH = 3;
  public static final int RECORD_MERGE_POLICY = 4;
  public static final int REPLICATED_BATCH = 5;
  public static final int KEPT_RECORDS = 6;
  public static final int COPY_COMMANDS = 7;
  public static final int COPY_OUTCOMES = 8;
  public static final int COPY_BACKUP = 9;
  public static final int COPY_WHOLE = 10;
  public static final int NAME_WRITES = 11;

  private TypeIds() {}

  /** An object with one of these ids. */
  public interface Identified extends IdentifiedDataSerializable {
    @Override
    default int getFactoryId() {
      return FACTORY_ID;
    }
  }

  /** An object that is sent as its type id only. */
  public interface IdOnly extends Identified {
    @Override
    default void writeData(ObjectDataOutput out) {}

    @Override
    default void readData(ObjectDataInput in) {}
  }
}
