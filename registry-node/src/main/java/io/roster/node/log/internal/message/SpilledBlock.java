package io.roster.node.log.internal.message;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Bytes in a temporary file. The heap has a checksum of each page, which every read verifies. */
final class SpilledBlock {
  static final int PAGE_BYTES = 4096;

  private final ByteBuffer mapped;
  private final int[] checksums;

  /** The checksums come from {@code written}, so that they also expose a faulty write. */
  SpilledBlock(ByteString written, ByteBuffer mapped) {
    this.mapped = mapped;
    checksums = new int[Math.ceilDiv(written.size(), PAGE_BYTES)];
    for (int page = 0; page < checksums.length; page++) {
      int from = page * PAGE_BYTES;
      var checksum = new CRC32C();
      written
          .substring(from, from + Math.min(PAGE_BYTES, written.size() - from))
          .asReadOnlyByteBufferList()
          .forEach(checksum::update);
      checksums[page] = (int) checksum.getValue();
    }
  }

  int size() {
    return mapped.limit();
  }

  /** Throws {@link IllegalStateException} if a page of these bytes is damaged. */
  ByteString read(int from, int to) {
    if (from == to) {
      return ByteString.EMPTY;
    }
    // The file could change between a check and a copy, so the copy is checked.
    int start = from - from % PAGE_BYTES;
    int end = (int) Math.min(size(), Math.ceilDiv(to, PAGE_BYTES) * (long) PAGE_BYTES);
    byte[] pages = new byte[end - start];
    mapped.get(start, pages);
    for (int at = 0; at < pages.length; at += PAGE_BYTES) {
      var checksum = new CRC32C();
      checksum.update(pages, at, Math.min(PAGE_BYTES, pages.length - at));
      if ((int) checksum.getValue() != checksums[(start + at) / PAGE_BYTES]) {
        throw new IllegalStateException(
            "a temporary file with a snapshot of the voters' log is damaged. Check the disk of java.io.tmpdir, and restart the node");
      }
    }
    return ByteString.copyFrom(pages, from - start, to - from);
  }
}
