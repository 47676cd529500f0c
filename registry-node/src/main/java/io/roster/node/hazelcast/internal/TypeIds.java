package io.roster.node.hazelcast.internal;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import java.io.IOException;
import java.io.InputStream;

/**
 * Identifies the objects that members exchange. The numbers are part of the wire format. 1 and 3 to
 * 6 are reserved.
 */
public final class TypeIds {
  public static final int FACTORY_ID = 7_031;
  public static final int NAME_MERGE_POLICY = 2;
  public static final int COPY_COMMANDS = 7;
  public static final int COPY_OUTCOMES = 8;
  public static final int COPY_BACKUP = 9;
  public static final int COPY_WHOLE = 10;
  public static final int NAME_WRITES = 11;

  private TypeIds() {}

  /** Hazelcast's readByteArray would allocate any length that the sender claims. */
  public static byte[] readBytes(ObjectDataInput in) throws IOException {
    int length = in.readInt();
    int available = ((InputStream) in).available();
    if (length < 0 || length > available) {
      throw new IOException("expected at most " + available + " bytes, got: " + length);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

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
