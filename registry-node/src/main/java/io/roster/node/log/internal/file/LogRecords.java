package io.roster.node.log.internal.file;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.node.log.internal.file.LogContents.Entry;
import io.roster.node.log.internal.file.LogContents.Snapshot;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/** Encodes a log's contents and changes as records, and replays them. */
final class LogRecords {
  private static final int CLUSTER = 1;
  private static final int NODE = 2;
  private static final int VOTER = 3;
  private static final int SNAPSHOT = 4;
  private static final int CHUNK = 5;
  private static final int ENTRY = 6;
  private static final int TRUNCATE = 7;

  private static final int HEAD_BYTES = 21;
  private static final int VALUE_BYTES_MAX = 64 << 20;

  private LogRecords() {}

  record Owner(String cluster, String node) {
    @Override
    public String toString() {
      return "node \"" + node + "\" of cluster \"" + cluster + "\"";
    }
  }

  private record Item(int kind, long index, long term, ByteString value) {}

  static void writeAll(OutputStream out, Owner owner, LogContents contents) throws IOException {
    write(out, CLUSTER, 0, 0, ByteString.copyFromUtf8(owner.cluster()));
    write(out, NODE, 0, 0, ByteString.copyFromUtf8(owner.node()));
    writeVoter(out, contents.voter());
    Snapshot snapshot = contents.snapshot();
    write(out, SNAPSHOT, snapshot.index(), snapshot.term(), ByteString.EMPTY);
    for (ByteString chunk : snapshot.chunks()) {
      write(out, CHUNK, 0, 0, chunk);
    }
    for (Entry entry : contents.entries()) {
      writeEntry(out, entry);
    }
  }

  /** Roughly what {@link #writeAll} writes. */
  static long sizeOf(LogContents contents) {
    return contents.voter().size()
        + contents.snapshot().chunks().stream().mapToLong(it -> HEAD_BYTES + it.size()).sum()
        + contents.entries().stream().mapToLong(it -> HEAD_BYTES + it.bytes().size()).sum();
  }

  static void writeVoter(OutputStream out, ByteString voter) throws IOException {
    write(out, VOTER, 0, 0, voter);
  }

  static void writeEntry(OutputStream out, Entry entry) throws IOException {
    write(out, ENTRY, entry.index(), entry.term(), entry.bytes());
  }

  static void writeTruncation(OutputStream out, long first) throws IOException {
    write(out, TRUNCATE, first, 0, ByteString.EMPTY);
  }

  private static void write(OutputStream out, int kind, long index, long term, ByteString value)
      throws IOException {
    if (value.size() > VALUE_BYTES_MAX) {
      throw new IOException(
          "expected a record of at most " + VALUE_BYTES_MAX + " bytes, got: " + value.size());
    }
    var head = ByteBuffer.allocate(HEAD_BYTES);
    out.write(head.put((byte) kind).putLong(index).putLong(term).putInt(value.size()).array());
    value.writeTo(out);
  }

  /**
   * Returns the contents after all records.
   *
   * @param covered if positive, chunks and the entries up to this index are returned without their
   *     bytes. This saves heap when a snapshot is about to replace them.
   */
  static LogContents replay(InputStream stream, Owner owner, long covered) throws IOException {
    var in = new DataInputStream(stream);
    var found =
        new Owner(expect(in, CLUSTER).value.toStringUtf8(), expect(in, NODE).value.toStringUtf8());
    if (!found.equals(owner)) {
      throw new UnusableLogException(
          "expected the log of "
              + owner
              + ", got that of "
              + found
              + ". Correct the names or the data directory, or move the file's folder away to"
              + " start as an empty voter");
    }
    ByteString voter = expect(in, VOTER).value;
    Item snapshot = expect(in, SNAPSHOT);
    var chunks = new ArrayList<ByteString>();
    var entries = new ArrayList<Entry>();
    for (int kind = in.read(); kind >= 0; kind = in.read()) {
      Item item = read(in, kind, covered);
      long place = item.index - snapshot.index - 1;
      switch (kind) {
        case VOTER -> voter = item.value;
        case CHUNK -> chunks.add(item.value);
        case ENTRY -> {
          require(place == entries.size(), "an entry is out of order");
          entries.add(new Entry(item.index, item.term, item.value));
        }
        case TRUNCATE -> {
          require(place >= 0 && place < entries.size(), "a truncation names a missing entry");
          entries.subList((int) place, entries.size()).clear();
        }
        default -> throw UnusableLogException.damaged("unexpected record of kind " + kind);
      }
    }
    return new LogContents(voter, new Snapshot(snapshot.index, snapshot.term, chunks), entries);
  }

  private static Item expect(DataInputStream in, int kind) throws IOException {
    require(in.read() == kind, "one of its first records is missing");
    return read(in, kind, 0);
  }

  private static Item read(DataInputStream in, int kind, long covered) throws IOException {
    try {
      long index = in.readLong();
      long term = in.readLong();
      int length = in.readInt();
      require(index >= 0 && length >= 0 && length <= VALUE_BYTES_MAX, "a record is invalid");
      if (covered > 0 && (kind == CHUNK || kind == ENTRY) && index <= covered) {
        in.skipNBytes(length);
        return new Item(kind, index, term, ByteString.EMPTY);
      }
      byte[] value = in.readNBytes(length);
      require(value.length == length, "a record is incomplete");
      return new Item(kind, index, term, UnsafeByteOperations.unsafeWrap(value));
    } catch (EOFException _) {
      throw UnusableLogException.damaged("a record is incomplete");
    }
  }

  private static void require(boolean condition, String finding) throws UnusableLogException {
    if (!condition) {
      throw UnusableLogException.damaged(finding);
    }
  }
}
