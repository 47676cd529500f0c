package io.roster.node.names.internal.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import io.roster.net.codec.internal.collection.PackedMetadata;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The end of a record in a {@link RowSegment}: what only some rows have. It is empty, or a byte of
 * flags, the number, the token, and then short metadata. As objects, that metadata would take 130
 * bytes besides its text.
 */
final class RowTail {
  /** Longer metadata stays an object, which tables and the records of leases can share. */
  private static final int METADATA_CHARS_MAX = 64;

  static final int BYTES_MAX = 1 + 2 * Long.BYTES + METADATA_CHARS_MAX;

  private static final CharMatcher LATIN_1 = CharMatcher.inRange('\0', '\u00ff');
  static final byte[] NONE = {};

  /** Without it, the number is the epoch. */
  private static final int HAS_NUMBER = 1;

  /** Without either of these, the token is zero. */
  private static final int HAS_TOKEN = 2;

  private static final int TOKEN_IS_EPOCH = 4;

  private RowTail() {}

  /** The metadata's text if the tail takes it, or else an empty one. */
  static String textOf(Map<String, String> metadata) {
    return metadata instanceof PackedMetadata packed
            && packed.texts().length() <= METADATA_CHARS_MAX
            && LATIN_1.matchesAllOf(packed.texts())
        ? packed.texts()
        : "";
  }

  static byte[] encode(ClaimRow.Packed row, String text) {
    int flags = row.number() == row.epoch() ? 0 : HAS_NUMBER;
    if (row.token() != 0) {
      flags |= row.token() == row.epoch() ? TOKEN_IS_EPOCH : HAS_TOKEN;
    }
    if (flags == 0 && text.isEmpty()) {
      return NONE;
    }
    int numbers = Integer.bitCount(flags & (HAS_NUMBER | HAS_TOKEN));
    var tail = ByteBuffer.allocate(1 + numbers * Long.BYTES + text.length()).put((byte) flags);
    if ((flags & HAS_NUMBER) != 0) {
      tail.putLong(row.number());
    }
    if ((flags & HAS_TOKEN) != 0) {
      tail.putLong(row.token());
    }
    return tail.put(text.getBytes(ISO_8859_1)).array();
  }

  /** Completes {@code head}, which has the other fields of the record. */
  static ClaimRow.Packed decode(ClaimRow.Packed head, byte[] page, int from, int length) {
    var tail = ByteBuffer.wrap(page, from, length);
    int flags = tail.get();
    long number = (flags & HAS_NUMBER) != 0 ? tail.getLong() : head.epoch();
    long token = (flags & HAS_TOKEN) != 0 ? tail.getLong() : 0;
    ClaimRow.Rest rest = head.rest();
    if (tail.hasRemaining()) {
      var text = new String(page, tail.position(), tail.remaining(), ISO_8859_1);
      rest = rest.withMetadata(PackedMetadata.ofTexts(text));
    }
    return new ClaimRow.Packed(
        head.name(),
        rest,
        head.serial(),
        head.epoch(),
        head.since(),
        number,
        (flags & TOKEN_IS_EPOCH) != 0 ? head.epoch() : token);
  }
}
