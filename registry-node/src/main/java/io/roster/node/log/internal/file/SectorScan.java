package io.roster.node.log.internal.file;

import io.roster.node.log.internal.file.LogFolder.Handle;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The complete commits of a file.
 *
 * @param payloadBytes what they hold
 * @param isSynced whether the header declares the whole file synced
 */
record SectorScan(Sectors.End end, int payloadBytes, boolean isSynced) {

  /** Distinguishes a torn write from damage. The payloads may end with a part of a torn commit. */
  static SectorScan of(Handle file, OutputStream payloads) throws IOException {
    var buffer = ByteBuffer.allocate(Sectors.BUFFER);
    long size = file.size();
    requireSize(size, Sectors.SIZE);
    file.read(0, buffer.array(), Sectors.SIZE);
    var header = Sectors.Header.decode(buffer);
    requireSize(size, header.synced());
    var complete = new SectorScan(Sectors.End.ofHeader(header.stamp()), 0, size == header.synced());
    int checksum = header.stamp();
    int bytes = 0;
    long position = Sectors.SIZE;
    while (size - position >= Sectors.SIZE) {
      int start = (int) ((position - Sectors.SIZE) % Sectors.BUFFER);
      if (start == 0) {
        file.read(position, buffer.array(), (int) Math.min(Sectors.BUFFER, size - position));
      }
      checksum = Sectors.checksum(checksum, buffer, start);
      boolean hasChecksum = buffer.getInt(start + Sectors.CHECKSUM_AT) == checksum;
      boolean hasStamp = buffer.getInt(start + Sectors.STAMP_AT) == header.stamp();
      if (!hasChecksum && !hasStamp) {
        break; // It was never written, or only in part.
      }
      int flagged = buffer.getChar(start + Sectors.USED_AT);
      int used = flagged & ~Sectors.ENDS_COMMIT;
      if (!hasChecksum || !hasStamp || used > Sectors.PAYLOAD) {
        throw invalidSector(position);
      }
      payloads.write(buffer.array(), start, used);
      bytes += used;
      position += Sectors.SIZE;
      if (flagged != used) {
        var end = new Sectors.End(header.stamp(), position, checksum);
        complete = new SectorScan(end, bytes, complete.isSynced);
      }
    }
    if (complete.end.position() < header.synced()) {
      throw invalidSector(position);
    }
    return complete;
  }

  private static void requireSize(long size, long least) throws UnusableLogException {
    if (size < least) {
      throw UnusableLogException.damaged("expected at least " + least + " bytes, got: " + size);
    }
  }

  private static UnusableLogException invalidSector(long position) {
    return UnusableLogException.damaged("the sector at byte " + position + " is invalid");
  }
}
