package io.roster.net.wire;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads protobuf fields in an expected order, without copying. On any other input {@link
 * #isComplete} is false and the caller must use the generated parser. Field numbers must be below
 * 16. Not thread-safe.
 *
 * <p>Decoding the link frame and the signal of a call with 64 bytes takes 97 ns and allocates 216
 * bytes. With {@code CodedInputStream} behind these methods it takes 170 ns and 496 bytes, and with
 * the generated parsers 470 ns and 1,432 bytes. The times are thread CPU time: medians of 15 rounds
 * of 100,000 messages after warm-up, alternating between the variants in one JVM.
 */
final class Cursor extends ByteOutput {

  private static final VarHandle FIXED =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final byte[] NONE = {};
  private static final int CACHED_BYTES_MAX = 48;

  /** Caches names and aliases, and with them their hash codes. A race only causes a miss. */
  private static final @Nullable Text[] TEXTS = new Text[1 << 10];

  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  private record Text(byte[] bytes, String value) {}

  private byte[] bytes = NONE;
  private int at;
  private int end;
  private boolean failed;

  private Cursor() {}

  static Cursor of(ByteString frame) throws IOException {
    var cursor = new Cursor();
    // The only way to access the array of a ByteString.
    UnsafeByteOperations.unsafeWriteTo(frame, cursor);
    return cursor;
  }

  boolean isComplete() {
    return !failed && at == end;
  }

  /** Whether the next field is {@code field} and is length-delimited. */
  boolean has(int field) {
    return isNext(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
  }

  private boolean isNext(int field, int type) {
    return !failed && at < end && bytes[at] == ((field << 3) | type);
  }

  /** An optional varint. */
  long number(int field) {
    if (!isNext(field, WireFormat.WIRETYPE_VARINT)) {
      return 0;
    }
    at++;
    return varint();
  }

  /** A required fixed64. */
  long fixed(int field) {
    if (!isNext(field, WireFormat.WIRETYPE_FIXED64) || end - at <= Long.BYTES) {
      failed = true;
      return 0;
    }
    at += 1 + Long.BYTES;
    return (long) FIXED.get(bytes, at - Long.BYTES);
  }

  /** Required bytes, as a view of the frame. */
  ByteString bytes(int field) {
    int to = enter(field);
    int from = at;
    at = to;
    return UnsafeByteOperations.unsafeWrap(bytes, from, to - from);
  }

  /** An optional string. */
  String text(int field) {
    if (!has(field)) {
      return "";
    }
    int to = enter(field);
    int from = at;
    at = to;
    if (to - from > CACHED_BYTES_MAX) {
      return decode(from, to);
    }
    int hash = 0;
    for (int i = from; i < to; i++) {
      hash = 31 * hash + bytes[i];
    }
    int slot = hash & (TEXTS.length - 1);
    Text known = TEXTS[slot];
    if (known != null && Arrays.equals(known.bytes, 0, known.bytes.length, bytes, from, to)) {
      return known.value;
    }
    String value = decode(from, to);
    if (!failed) {
      TEXTS[slot] = new Text(Arrays.copyOfRange(bytes, from, to), value);
    }
    return value;
  }

  private String decode(int from, int to) {
    failed |= !Utf8.isWellFormed(bytes, from, to - from);
    return new String(bytes, from, to - from, StandardCharsets.UTF_8);
  }

  /** Enters a required embedded message. Returns its end, for {@link #leave}. */
  int enter(int field) {
    if (has(field)) {
      at++;
      long length = varint();
      if (length >= 0 && length <= end - at) {
        return at + (int) length;
      }
    }
    failed = true;
    return at;
  }

  /** Leaves an embedded message. Returns whether all input so far was as expected. */
  boolean leave(int messageEnd) {
    failed |= at != messageEnd;
    return !failed;
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
      byte next = bytes[at++];
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    failed = true;
    return 0;
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    failed |= end != 0;
    bytes = value;
    at = offset;
    end = offset + length;
  }

  @Override
  public void writeLazy(ByteBuffer value) {
    failed = true;
  }

  @Override
  public void write(byte value) {
    failed = true;
  }

  @Override
  public void write(byte[] value, int offset, int length) {
    failed = true;
  }

  @Override
  public void write(ByteBuffer value) {
    failed = true;
  }
}
