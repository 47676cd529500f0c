package io.roster.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Builds byte arrays. */
final class Bytes {

  private Bytes() {}

  static byte[] join(byte[]... parts) {
    var joined = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      joined.writeBytes(part);
    }
    return joined.toByteArray();
  }

  /** Big-endian. */
  static byte[] ofInt(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }

  static byte[] ofVarint(long value) {
    var varint = new ByteArrayOutputStream();
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      varint.write((int) (rest & 0x7f) | 0x80);
    }
    varint.write((int) rest);
    return varint.toByteArray();
  }
}
