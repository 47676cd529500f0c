package io.roster.node.log.internal.message;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/** Strings of bytes, each after its length. They share the memory of the whole. */
public final class ByteRecords {
  private ByteRecords() {}

  public static ByteString withLength(ByteString record) {
    return ByteString.copyFrom(Ints.toByteArray(record.size())).concat(record);
  }

  /** Returns at least one record, or throws {@link IndexOutOfBoundsException}. */
  public static List<ByteString> split(ByteString bytes) {
    var records = new ArrayList<ByteString>();
    int at = 0;
    do {
      int from = at + Integer.BYTES;
      at = from + Ints.fromByteArray(bytes.substring(at, from).toByteArray());
      records.add(bytes.substring(from, at));
    } while (at < bytes.size());
    return records;
  }
}
