package io.roster.node.logged.internal.format;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Encodes the records of this package as Protobuf, like the states of workers.
 *
 * <p>Disks keep these bytes. So a record keeps its name, records and enums grow only at their end,
 * and a command keeps its effect. A node proposes something new only when all nodes know it.
 */
public final class RegistryFormat<T> {

  public static final RegistryFormat<RegistryCommand> COMMANDS =
      new RegistryFormat<>(RegistryCommand.class);
  public static final RegistryFormat<RegistryDecision> DECISIONS =
      new RegistryFormat<>(RegistryDecision.class);
  public static final RegistryFormat<RegistryChange> CHANGES =
      new RegistryFormat<>(RegistryChange.class);
  private static final RegistryFormat<SnapshotItem> ITEMS =
      new RegistryFormat<>(SnapshotItem.class);

  private static final int VERSION = 1;

  /** The last item of a chunk exceeds this by a few kilobytes. */
  private static final int CHUNK_BYTES = 32 << 10;

  private final RegistryWire<T> wire;

  private RegistryFormat(Class<T> type) {
    wire = new RegistryWire<>(type);
  }

  public ByteString encode(T value) {
    return wire.encode(value);
  }

  /** Throws {@link IllegalArgumentException}, because a node that skips an entry would diverge. */
  public T decode(ByteString bytes) {
    try {
      return wire.decode(bytes);
    } catch (WireException e) {
      throw unreadable(e);
    }
  }

  /** Replaces lone surrogates, which have no encoding. */
  public static String encodable(String text) {
    return new String(text.getBytes(UTF_8), UTF_8);
  }

  public static Map<String, String> encodable(Map<String, String> metadata) {
    var result = new HashMap<String, String>();
    metadata.forEach((key, value) -> result.put(encodable(key), encodable(value)));
    return result;
  }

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
      out.writeUInt32NoTag(VERSION);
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
          version == VERSION, "expected a snapshot of version %s, got: %s", VERSION, version);
      while (!in.isAtEnd()) {
        items.accept(ITEMS.decode(in.readBytes()));
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static IllegalArgumentException unreadable(Exception cause) {
    return new IllegalArgumentException(
        "cannot read the registry's log: " + cause.getMessage(), cause);
  }
}
