package io.roster.node.log.internal.file;

import io.roster.node.log.internal.file.LogFolder.Handle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads the bytes of a file's complete commits, and distinguishes a torn write from damage. */
final class SectorReader extends InputStream {
  private final ByteBuffer buffer = ByteBuffer.allocate(Sectors.BUFFER);
  private final Handle file;
  private final long size;
  private final Sectors.Header header;
  private final Sectors.End end;
  private ByteBuffer payload = ByteBuffer.allocate(0);
  private long position;
  private int checksum;
  private boolean endsCommit;

  /** Checks all sectors, so that the stream contains no part of an incomplete commit. */
  SectorReader(Handle file) throws IOException {
    this.file = file;
    size = file.size();
    requireSize(Sectors.SIZE);
    file.read(0, buffer.array(), Sectors.SIZE);
    header = Sectors.Header.decode(buffer);
    requireSize(header.synced());
    var last = Sectors.End.ofHeader(header.stamp());
    rewind();
    while (nextSector()) {
      if (endsCommit) {
        last = new Sectors.End(header.stamp(), position, checksum);
      }
    }
    if (last.position() < header.synced()) {
      throw invalidSector();
    }
    end = last;
    rewind();
  }

  Sectors.End end() {
    return end;
  }

  /** Whether the header declares the whole file synced. */
  boolean isSynced() {
    return size == header.synced();
  }

  @Override
  public int read() throws IOException {
    return hasPayload() ? Byte.toUnsignedInt(payload.get()) : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length > 0 && !hasPayload()) {
      return -1;
    }
    int count = Math.min(length, payload.remaining());
    payload.get(into, offset, count);
    return count;
  }

  private boolean hasPayload() throws IOException {
    while (!payload.hasRemaining() && position < end.position()) {
      if (!nextSector()) {
        throw invalidSector();
      }
    }
    return payload.hasRemaining();
  }

  private void rewind() {
    position = Sectors.SIZE;
    checksum = header.stamp();
    payload.limit(0);
  }

  /** Returns false at a sector that was never written, or only in part. */
  private boolean nextSector() throws IOException {
    if (size - position < Sectors.SIZE) {
      return false;
    }
    int start = (int) ((position - Sectors.SIZE) % Sectors.BUFFER);
    if (start == 0) {
      file.read(position, buffer.array(), (int) Math.min(Sectors.BUFFER, size - position));
    }
    int expected = Sectors.checksum(checksum, buffer, start);
    boolean hasChecksum = buffer.getInt(start + Sectors.CHECKSUM_AT) == expected;
    boolean hasStamp = buffer.getInt(start + Sectors.STAMP_AT) == header.stamp();
    if (!hasChecksum && !hasStamp) {
      return false;
    }
    int flagged = buffer.getChar(start + Sectors.USED_AT);
    int used = flagged & ~Sectors.ENDS_COMMIT;
    if (!hasChecksum || !hasStamp || used > Sectors.PAYLOAD) {
      throw invalidSector();
    }
    payload = buffer.slice(start, used);
    endsCommit = flagged != used;
    checksum = expected;
    position += Sectors.SIZE;
    return true;
  }

  private void requireSize(long least) throws UnusableLogException {
    if (size < least) {
      throw UnusableLogException.damaged("expected at least " + least + " bytes, got: " + size);
    }
  }

  private UnusableLogException invalidSector() {
    return UnusableLogException.damaged("the sector at byte " + position + " is invalid");
  }
}
