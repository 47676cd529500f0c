package io.roster.node.raftregistry.internal.format;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.RegistryWire;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Encodes the records of this package as Protobuf, like the states of workers.
 *
 * <p>Disks keep these bytes. So a record keeps its name, records and enums grow only at their end,
 * and a command keeps its effect. An older voter would stop at a new record, and would silently
 * ignore a new component or effect. So each of these needs a {@link ClusterFeature}, and is used
 * only if the log's version has that.
 */
public final class RegistryFormat {

  /** The version of a log that records none. */
  public static final int FIRST_VERSION = 8;

  /** The name under which the records that have the version are stored. */
  static final String VERSION_RECORD =
      "Version (the upgrade is finished: keep the files, and start the newer Roster again)";

  public static final RegistryWire<RegistryCommand> COMMANDS =
      new RegistryWire<>(RegistryCommand.class);
  public static final RegistryWire<RegistryDecision> DECISIONS =
      new RegistryWire<>(RegistryDecision.class);
  public static final RegistryWire<RegistryChange> CHANGES =
      new RegistryWire<>(RegistryChange.class);
  private static final RegistryWire<SnapshotItem> ITEMS = new RegistryWire<>(SnapshotItem.class);

  private static final int CHUNK_FORMAT = 1;

  /** The last item of a chunk exceeds this by a few kilobytes. */
  private static final int CHUNK_BYTES = 32 << 10;

  private RegistryFormat() {}

  /**
   * A chunk is the version and then items, each after its length. It is encoded when it is read.
   */
  public static Iterator<ByteString> chunksOf(Iterator<SnapshotItem> items) {
    return Stream.generate(() -> items)
        .takeWhile(Iterator::hasNext)
        .map(RegistryFormat::nextChunk)
        .iterator();
  }

  private static ByteString nextChunk(Iterator<SnapshotItem> items) {
    try {
      ByteString.Output bytes = ByteString.newOutput();
      var out = CodedOutputStream.newInstance(bytes);
      out.writeUInt32NoTag(CHUNK_FORMAT);
      while (items.hasNext() && out.getTotalBytesWritten() < CHUNK_BYTES) {
        out.writeBytesNoTag(ITEMS.encode(items.next()));
      }
      out.flush();
      return bytes.toByteString();
    } catch (IOException e) {
      throw new IllegalStateException("invariant: writing to memory does not fail", e);
    }
  }

  /** Decodes one chunk at a time. */
  public static Stream<SnapshotItem> itemsOf(List<ByteString> chunks) {
    return chunks.stream().mapMulti(RegistryFormat::read);
  }

  private static void read(ByteString chunk, Consumer<SnapshotItem> items) {
    try {
      CodedInputStream in = chunk.newCodedInput();
      int version = in.readUInt32();
      checkArgument(
          version == CHUNK_FORMAT,
          "expected a snapshot of version %s, got: %s",
          CHUNK_FORMAT,
          version);
      while (!in.isAtEnd()) {
        items.accept(ITEMS.decodeLogged(in.readBytes()));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the voters' log: " + e.getMessage(), e);
    }
  }
}
