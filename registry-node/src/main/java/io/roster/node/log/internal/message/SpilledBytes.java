package io.roster.node.log.internal.message;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The immutable bytes of a snapshot, of which only the end is in the heap. The blocks before it are
 * mapped from deleted files, which the garbage collector frees. A {@link ByteString} would copy
 * them.
 */
public final class SpilledBytes {
  public static final SpilledBytes EMPTY = of(ByteString.EMPTY);

  private static final long BLOCK_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 512, 1 << 20, 64 << 20);

  /** Not every node has a data directory. */
  private static final Path FOLDER = Path.of(System.getProperty("java.io.tmpdir"));

  private static final Logger LOG = Loggers.of(SpilledBytes.class);
  private static final LogLimit WARNINGS = LogLimit.everySeconds(60);

  private final List<SpilledBlock> blocks;
  private final ByteString end;
  private final int size;

  private SpilledBytes(List<SpilledBlock> blocks, ByteString end, int size) {
    this.blocks = blocks;
    this.end = end;
    this.size = size;
  }

  public static SpilledBytes of(ByteString bytes) {
    return new SpilledBytes(List.of(), bytes, bytes.size());
  }

  public static SpilledBytes join(Iterator<ByteString> parts) {
    SpilledBytes all = EMPTY;
    while (parts.hasNext()) {
      all = all.concat(parts.next());
    }
    return all;
  }

  public int size() {
    return size;
  }

  int heapBytes() {
    return end.size();
  }

  /** Copies these bytes to the heap, unless they are there. Throws if their file is damaged. */
  public ByteString substring(int from, int to) {
    Objects.checkFromToIndex(from, to, size);
    ByteString result = ByteString.EMPTY;
    int at = 0;
    for (SpilledBlock block : blocks) {
      int first = Math.clamp((long) from - at, 0, block.size());
      int last = Math.clamp((long) to - at, 0, block.size());
      result = result.concat(block.read(first, last));
      at += block.size();
    }
    return result.concat(end.substring(Math.max(0, from - at), Math.max(0, to - at)));
  }

  public ByteString whole() {
    return substring(0, size);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SpilledBytes that && whole().equals(that.whole());
  }

  @Override
  public int hashCode() {
    return size;
  }

  public SpilledBytes concat(ByteString part) {
    return concat(part, BLOCK_BYTES, FOLDER);
  }

  /** A block that cannot be written stays in the heap, and is tried again with the next. */
  SpilledBytes concat(ByteString part, long blockBytes, Path folder) {
    var all = new SpilledBytes(blocks, end.concat(part), Math.addExact(size, part.size()));
    if (all.heapBytes() / blockBytes == heapBytes() / blockBytes) {
      return all;
    }
    try (var file =
        FileChannel.open(
            Files.createTempFile(folder, "roster-snapshot", null), READ, WRITE, DELETE_ON_CLOSE)) {
      all.end.writeTo(Channels.newOutputStream(file));
      var more = new ArrayList<>(blocks);
      more.add(
          new SpilledBlock(all.end, file.map(FileChannel.MapMode.READ_ONLY, 0, all.heapBytes())));
      return new SpilledBytes(more, ByteString.EMPTY, all.size);
    } catch (IOException e) {
      if (WARNINGS.allows()) {
        LOG.warn(
            "a snapshot of the voters' log may fill the heap, because it cannot be moved to {}: {}. Make room there, or set java.io.tmpdir",
            folder,
            e.toString());
      }
      return all;
    }
  }
}
