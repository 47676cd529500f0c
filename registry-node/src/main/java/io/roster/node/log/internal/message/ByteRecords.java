package io.roster.node.log.internal.message;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Strings of bytes, each after its length. Each is read when it is needed. */
public final class ByteRecords {
  private ByteRecords() {}

  public static ByteString withLength(ByteString record) {
    return ByteString.copyFrom(Ints.toByteArray(record.size())).concat(record);
  }

  /** Returns at least one record, or throws {@link IndexOutOfBoundsException}. */
  public static List<ByteString> split(SpilledBytes bytes) {
    return split(bytes, bytes.size());
  }

  /** Ignores the bytes from {@code end} on. */
  public static List<ByteString> split(SpilledBytes bytes, int end) {
    var records = new ArrayList<Supplier<ByteString>>();
    int at = 0;
    do {
      int from = at + Integer.BYTES;
      int length = Ints.fromByteArray(bytes.substring(at, from).toByteArray());
      at = Objects.checkFromIndexSize(from, length, end) + length;
      records.add(() -> bytes.substring(from, from + length));
    } while (at < end);
    return Lists.transform(records, Supplier::get);
  }
}
