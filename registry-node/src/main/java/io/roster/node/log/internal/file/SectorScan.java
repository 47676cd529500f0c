package io.roster.node.log.internal.file;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.file.LogFolder.Handle;
import io.roster.node.log.internal.message.SpilledBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The complete commits of a file.
 *
 * @param payloads empty unless the scan keeps them. They may end with a part of a torn commit
 * @param payloadBytes the part of them in complete commits
 * @param isSynced whether the header declares all commits synced, and only zeros follow them
 */
record SectorScan(Sectors.End end, SpilledBytes payloads, int payloadBytes, boolean isSynced) {

  /** Distinguishes a torn write from damage. */
  static SectorScan of(Handle file, boolean keepsPayloads) throws IOException {
    var buffer = ByteBuffer.allocate(Sectors.BUFFER);
    long size = file.size();
    requireSize(size, Sectors.SIZE);
    file.read(0, buffer.array(), Sectors.SIZE);
    var header = Sectors.Header.decode(buffer);
    requireSize(size, header.synced());
    var end = Sectors.End.ofHeader(header.stamp());
    SpilledBytes payloads = SpilledBytes.EMPTY;
    var recent = ByteString.newOutput();
    int checksum = header.stamp();
    int committedBytes = 0;
    long position = Sectors.SIZE;
    while (size - position >= Sectors.SIZE) {
      int start = (int) ((position - Sectors.SIZE) % Sectors.BUFFER);
      if (start == 0) {
        payloads = payloads.concat(recent.toByteString());
        recent = ByteString.newOutput();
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
      if (keepsPayloads) {
        recent.write(buffer.array(), start, used);
      }
      position += Sectors.SIZE;
      if (flagged != used) {
        end = new Sectors.End(header.stamp(), position, checksum);
        committedBytes = payloads.size() + recent.size();
      }
    }
    if (end.position() < header.synced()) {
      throw invalidSector(position);
    }
    payloads = payloads.concat(recent.toByteString());
    boolean isSynced = end.position() == header.synced() && isZero(file, end.position(), size);
    return new SectorScan(end, payloads, committedBytes, isSynced);
  }

  private static boolean isZero(Handle file, long from, long to) throws IOException {
    byte[] zeros = new byte[Sectors.BUFFER];
    byte[] read = new byte[Sectors.BUFFER];
    for (long position = from; position < to; position += read.length) {
      file.read(position, read, (int) Math.min(read.length, to - position));
      if (!Arrays.equals(read, zeros)) {
        return false;
      }
    }
    return true;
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
