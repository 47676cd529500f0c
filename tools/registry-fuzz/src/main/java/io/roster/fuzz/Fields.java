package io.roster.fuzz;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Edits the fields of a protobuf message without a schema. A field includes its tag. */
final class Fields {

  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int LENGTH_DELIMITED = 2;
  private static final int FIXED32 = 5;

  private Fields() {}

  /** Returns a mutable list, which is empty if the message is malformed. */
  static List<byte[]> split(byte[] message) {
    var fields = new ArrayList<byte[]>();
    int at = 0;
    while (at < message.length) {
      int end = end(message, at);
      if (end < 0 || end > message.length) {
        return new ArrayList<>();
      }
      fields.add(Arrays.copyOfRange(message, at, end));
      at = end;
    }
    return fields;
  }

  /** The end of the field at {@code from}. Out of range if the field is malformed. */
  private static int end(byte[] message, int from) {
    int value = afterVarint(message, from);
    if (value < 0) {
      return -1;
    }
    return switch (message[from] & 7) {
      case VARINT -> afterVarint(message, value);
      case FIXED64 -> value + Long.BYTES;
      case FIXED32 -> value + Integer.BYTES;
      case LENGTH_DELIMITED -> {
        int content = afterVarint(message, value);
        int length = content < 0 ? -1 : length(message, value, content);
        yield length < 0 || length > message.length ? -1 : content + length;
      }
      default -> -1;
    };
  }

  private static int afterVarint(byte[] message, int from) {
    for (int at = from; at < message.length; at++) {
      if (message[at] >= 0) {
        return at + 1;
      }
    }
    return -1;
  }

  /** Negative if the length takes more than four bytes. */
  private static int length(byte[] message, int from, int to) {
    if (to - from > 4) {
      return -1;
    }
    int length = 0;
    for (int at = to - 1; at >= from; at--) {
      length = (length << 7) | (message[at] & 0x7f);
    }
    return length;
  }

  /** Whether the field is length-delimited. */
  static boolean isMessage(byte[] field) {
    return (field[0] & 7) == LENGTH_DELIMITED;
  }

  static byte[] withNumber(byte[] field, long value) {
    byte[] tag = Arrays.copyOf(field, afterVarint(field, 0));
    byte[] number =
        switch (field[0] & 7) {
          case FIXED64 -> ByteBuffer.allocate(Long.BYTES).putLong(value).array();
          case FIXED32 -> Bytes.ofInt((int) value);
          default -> Bytes.ofVarint(value);
        };
    return Bytes.join(tag, number);
  }

  /** The bytes after the tag and the length. */
  static byte[] content(byte[] field) {
    int length = afterVarint(field, 0);
    return Arrays.copyOfRange(field, afterVarint(field, length), field.length);
  }

  static byte[] withContent(byte[] field, byte[] content) {
    byte tag = (byte) ((field[0] & 0x78) | LENGTH_DELIMITED);
    return Bytes.join(new byte[] {tag}, Bytes.ofVarint(content.length), content);
  }

  /** Changes the field number to one from 1 to 15. */
  static byte[] renumbered(byte[] field, int number) {
    byte[] value = Arrays.copyOfRange(field, afterVarint(field, 0), field.length);
    return Bytes.join(new byte[] {(byte) ((number << 3) | (field[0] & 7))}, value);
  }
}
