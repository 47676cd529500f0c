package io.roster.node.log.internal.file;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of the file's header and of its other sectors.
 *
 * <p>Each commit begins a new sector, and zeros may follow the last one. Only those and the header
 * are overwritten. Numbers are big-endian.
 *
 * <pre>
 * bytes    header                            other sectors
 * 0-501    "RosterLg", version (4 bytes),    payload, then zeros
 *          stamp (4), synced length (8)
 * 502-503  zeros                             the payload's length, and ENDS_COMMIT
 * 504-507  CRC-32C of four zero bytes        CRC-32C of the previous checksum (at first,
 *          and bytes 0-503                   the stamp) and bytes 0-503
 * 508-511  stamp                             stamp
 * </pre>
 *
 * <p>The stamp changes with each file. The synced length is written some time after a sync, and is
 * durable with the next. Later versions must keep the header's first 12 bytes and its checksum in
 * place, so that any node can name the version.
 *
 * <p>The payloads form a stream of records, each after its length (4 bytes). The first names the
 * node and the cluster in UTF-8, and the others are {@code LogRecord}s.
 */
final class Sectors {
  static final int SIZE = 512;
  static final int PAYLOAD = 502;
  static final int USED_AT = PAYLOAD;
  static final int CHECKSUM_AT = 504;
  static final int STAMP_AT = 508;

  /** Set in the count of used bytes. */
  static final int ENDS_COMMIT = 0x8000;

  static final int BUFFER = 64 * SIZE;

  private static final long MAGIC = 0x526f737465724c67L; // "RosterLg"
  private static final int VERSION = 1;

  private Sectors() {}

  /** The position after a commit, with the file's stamp and the checksum of the last sector. */
  record End(int stamp, long position, int checksum) {
    static End ofHeader(int stamp) {
      return new End(stamp, SIZE, stamp);
    }
  }

  /** The first sector. The file was synced up to {@code synced} before this was written. */
  record Header(int stamp, long synced) {
    byte[] encode() {
      var sector = ByteBuffer.allocate(SIZE);
      sector.putLong(MAGIC).putInt(VERSION).putInt(stamp).putLong(synced);
      return sector.putInt(CHECKSUM_AT, checksum(0, sector, 0)).putInt(STAMP_AT, stamp).array();
    }

    static Header decode(ByteBuffer sector) throws UnusableLogException {
      if (sector.getLong(0) != MAGIC || sector.getInt(CHECKSUM_AT) != checksum(0, sector, 0)) {
        throw UnusableLogException.damaged("its header is invalid");
      }
      int version = sector.getInt(8);
      if (version != VERSION) {
        throw new UnusableLogException(
            "expected format version "
                + VERSION
                + ", got: "
                + version
                + ". Start the newer version of Roster that wrote this log");
      }
      var header = new Header(sector.getInt(12), sector.getLong(16));
      if (header.stamp != sector.getInt(STAMP_AT)) {
        throw UnusableLogException.damaged("its header is invalid");
      }
      return header;
    }
  }

  /** Includes the previous checksum, so that a sector is valid only in its place. */
  static int checksum(int previous, ByteBuffer sectors, int start) {
    var crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(previous).array());
    crc.update(sectors.slice(start, CHECKSUM_AT));
    return (int) crc.getValue();
  }
}
