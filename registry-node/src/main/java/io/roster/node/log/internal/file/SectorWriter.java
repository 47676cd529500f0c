package io.roster.node.log.internal.file;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.file.LogFolder.Handle;
import io.roster.node.log.internal.message.ByteRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Appends records to a file as commits. Each commit begins a new sector.
 *
 * <p>The sync of a file that has grown must also store its size. So a commit that extends the file
 * adds zeros to its own write, which the next commits overwrite.
 */
final class SectorWriter {
  private final ByteBuffer buffer = ByteBuffer.allocate(Sectors.BUFFER);
  private final Handle file;
  private final long limit;
  private final int stamp;
  private long position;

  /** Commits up to here need no further room. */
  private long roomEnd;

  private int checksum;

  /** The offset of the current sector in the buffer. */
  private int start;

  private int used;

  SectorWriter(Handle file, Sectors.End end, long roomEnd, long limit) {
    this.roomEnd = roomEnd;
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
      write();
    }
  }

  private void write() throws IOException {
    int length = start;
    if (position + start > roomEnd) {
      length = (int) Math.min(buffer.capacity(), limit - position);
      Arrays.fill(buffer.array(), start, length, (byte) 0);
      roomEnd = position + length;
    }
    file.write(position, buffer.array(), length);
    position += start;
    start = 0;
  }
}
