package io.roster.node.fleet.internal.export.wire;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.proto.export.wire.ExportKept;
import io.roster.proto.export.wire.ExportRecord;
import io.roster.proto.export.wire.ExportStart;
import io.roster.proto.export.wire.ExportWorker;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Reads an export, one worker at a time. It throws {@link BadExportException} for any defect, but
 * the export is known to be complete only when {@link #next} has returned nothing.
 */
public final class ExportReader {

  /** A worker is copied a few times on its way. */
  private static final long RECORD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;

  private final CRC32C checksum = new CRC32C();
  private final DataInputStream in;
  private final ExportInfo info;
  private long workers;

  public ExportReader(InputStream from) throws IOException {
    in =
        new DataInputStream(
            new CheckedInputStream(new BufferedInputStream(from, 64 << 10), checksum));
    var magic = ByteString.copyFrom(in.readNBytes(ExportWriter.MAGIC.size()));
    if (!magic.equals(ExportWriter.MAGIC)) {
      throw new BadExportException("expected a file from 'roster export', got: " + kindOf(magic));
    }
    int version = readInt();
    if (version != ExportWriter.VERSION) {
      throw new BadExportException(
          "expected an export of version %d, got: %d; it is damaged, or from a newer Roster"
              .formatted(ExportWriter.VERSION, version));
    }
    ExportRecord first = read();
    if (!first.hasStart()) {
      throw damaged("it has no start");
    }
    ExportStart start = first.getStart();
    info =
        new ExportInfo(
            start.getCluster(),
            Instant.ofEpochMilli(start.getCreatedMillis()),
            start.getFrozen(),
            start.getWorkersEstimate());
  }

  private static String kindOf(ByteString start) {
    if (start.isEmpty()) {
      return "an empty file";
    } else if (ExportWriter.MAGIC.startsWith(start)) {
      return "one that is truncated";
    } else if (start.startsWith(ByteString.fromHex("1f8b"))) {
      return "a gzip file; unpack it first";
    }
    return start.toStringUtf8().replace("\0", "").contains("ROS")
        ? "one that was changed as text; copy it in binary mode"
        : "another kind of file";
  }

  public ExportInfo info() {
    return info;
  }

  /** Empty at the end. It must not be called again then. */
  public Optional<Imported> next() throws IOException {
    ExportRecord record = read();
    if (record.hasWorker()) {
      try {
        Imported worker = worker(record.getWorker());
        workers++;
        return Optional.of(worker);
      } catch (IllegalArgumentException e) {
        throw damaged(String.valueOf(e.getMessage()));
      }
    } else if (record.hasFailure()) {
      throw new BadExportException("the node did not complete the export: " + record.getFailure());
    } else if (!record.hasEnd() || record.getEnd() != workers) {
      throw damaged("expected another worker, or the end");
    } else if (in.read() >= 0) {
      throw damaged("more bytes follow its end");
    }
    return Optional.empty();
  }

  private static Imported worker(ExportWorker worker) {
    String type = worker.getType();
    var name = new ProcessName(worker.getName());
    checkArgument(isWord(type), "expected a type for worker %s", name);
    checkArgument(
        worker.hasArgs() || name.value().startsWith(type + "/"),
        "expected an id of type %s, got: %s",
        type,
        name);
    return new Imported(
        type,
        name,
        Optional.of(worker.getArgs()).filter(_ -> worker.hasArgs()),
        Optional.of(worker.getState()).filter(_ -> worker.hasState()),
        worker.getKeptList().stream().map(it -> kept(type, name, it)).toList());
  }

  private static Kept kept(String type, ProcessName name, ExportKept kept) {
    checkArgument(isWord(kept.getId()), "expected an id for the kept state of worker %s", name);
    return new Kept(
        type,
        name,
        kept.getId(),
        new NodeName(kept.getNode()),
        kept.getSinceMillis(),
        kept.getBaseHash(),
        kept.getState());
  }

  private static boolean isWord(String text) {
    return !text.isEmpty()
        && text.length() <= ProcessName.BYTES_MAX
        && text.chars().noneMatch(Character::isISOControl);
  }

  /** The length has its own checksum, so that a damaged one reserves no memory. */
  private ExportRecord read() throws IOException {
    int length = readInt();
    verify();
    if (length < 0 || length > RECORD_BYTES_MAX) {
      throw new BadExportException(
          "expected a worker of at most %d bytes, a sixth of the heap, got: %s; raise -Xmx"
              .formatted(RECORD_BYTES_MAX, Integer.toUnsignedString(length)));
    }
    byte[] bytes = in.readNBytes(length);
    verify();
    try {
      return ExportRecord.parseFrom(bytes);
    } catch (InvalidProtocolBufferException _) {
      throw damaged("a record cannot be decoded");
    }
  }

  private void verify() throws IOException {
    int expected = (int) checksum.getValue();
    if (readInt() != expected) {
      throw damaged("a checksum is wrong");
    }
  }

  private int readInt() throws IOException {
    try {
      return in.readInt();
    } catch (EOFException _) {
      throw new BadExportException("the export is truncated after %d workers".formatted(workers));
    }
  }

  private BadExportException damaged(String how) {
    return new BadExportException(
        "the export is damaged after %d workers: %s".formatted(workers, how));
  }
}
