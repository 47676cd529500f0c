package io.roster.node.log.internal.file;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.file.LogFolder.Handle;
import io.roster.node.log.internal.message.ByteRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Appends records to a file as commits. Each commit begins a new sector. */
final class SectorWriter {
  private final ByteBuffer buffer = ByteBuffer.allocate(Sectors.BUFFER);
  private final Handle file;
  private final long limit;
  private final int stamp;
  private long position;
  private int checksum;

  /** The offset of the current sector in the buffer. */
  private int start;

  private int used;

  SectorWriter(Handle file, Sectors.End end, long limit) {
    this.file = file;
    this.limit = limit;
    this.stamp = end.stamp();
    this.position = end.position();
    this.checksum = end.checksum();
  }

  void append(ByteString record) throws IOException {
    byte[] bytes = ByteRecords.withLength(record).toByteArray();
    int done = 0;
    while (done < bytes.length) {
      if (used == Sectors.PAYLOAD) {
        endSector(false);
      }
      int count = Math.min(bytes.length - done, Sectors.PAYLOAD - used);
      buffer.put(start + used, bytes, done, count);
      used += count;
      done += count;
    }
  }

  boolean hasChanges() {
    return used > 0;
  }

  /** Writes the rest of the commit, without a sync. */
  Sectors.End endCommit() throws IOException {
    endSector(true);
    return new Sectors.End(stamp, position, checksum);
  }

  /** Declares all written sectors synced, so that recovery takes their loss for damage. */
  void writeHeader() throws IOException {
    file.write(0, new Sectors.Header(stamp, position).encode(), Sectors.SIZE);
  }

  private void endSector(boolean endsCommit) throws IOException {
    Arrays.fill(buffer.array(), start + used, start + Sectors.PAYLOAD, (byte) 0);
    buffer.putChar(
        start + Sectors.USED_AT, (char) (endsCommit ? used | Sectors.ENDS_COMMIT : used));
    checksum = Sectors.checksum(checksum, buffer, start);
    buffer.putInt(start + Sectors.CHECKSUM_AT, checksum).putInt(start + Sectors.STAMP_AT, stamp);
    start += Sectors.SIZE;
    used = 0;
    if (endsCommit || start == buffer.capacity()) {
      if (position + start > limit) {
        throw new IOException("the log would exceed its limit of " + limit + " bytes");
      }
      file.write(position, buffer.array(), start);
      position += start;
      start = 0;
    }
  }
}
