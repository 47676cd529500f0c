package io.roster.node.log.internal.file;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.internal.log.Loggers;
import io.roster.node.log.internal.file.LogFolder.Handle;
import io.roster.node.log.internal.message.ByteRecords;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores a list of records in one file. Not thread-safe.
 *
 * <p>After an {@link IOException}, the failed change may or may not be stored, and all later writes
 * fail. Close the file, and continue from what a new instance reads.
 */
public final class LogFile implements AutoCloseable {
  public static final long BYTES_MAX = 2L << 30;

  private static final Logger LOGGER = Loggers.of(LogFile.class);
  private static final String LOG = "log";
  private static final String NEXT = "log.next";

  /** An empty file. It distinguishes a lost log from a first start. */
  private static final String CREATED = "created";

  private final LogFolder folder;
  private final String node;
  private final String owner;
  private final long bytesMax;
  private @Nullable Closeable lock;
  private @Nullable Handle file;
  private @Nullable SectorWriter writer;
  private @Nullable Throwable failure;
  private Sectors.End end = Sectors.End.ofHeader(0);

  /** The synced length in the header. */
  private long declared = end.position();

  /** Work on a disk. */
  @FunctionalInterface
  public interface Work {
    void run() throws IOException;
  }

  public LogFile(LogFolder folder, String cluster, String node, long bytesMax) {
    this.folder = folder;
    this.node = node;
    this.owner = "node \"" + node + "\" of cluster \"" + cluster + "\"";
    this.bytesMax = bytesMax;
  }

  /**
   * Locks the folder, and returns its records. They are durable, even if their sync had failed. A
   * folder that never had a file gets one with {@code first}.
   *
   * @throws UnusableLogException if the log needs an operator. Other failures may be temporary.
   */
  public List<ByteString> open(ByteString first) throws IOException {
    var records = new AtomicReference<List<ByteString>>();
    run(() -> records.set(recover(first)));
    return requireNonNull(records.get());
  }

  /** False only if the folder certainly has no log. */
  public static boolean mayExist(LogFolder folder) {
    try {
      return folder.exists(LOG);
    } catch (IOException _) {
      return true;
    }
  }

  /** Whether the node has had a log, or has stored a list of voters. */
  public static boolean knowsVoters(LogFolder folder) {
    try {
      return folder.exists(LOG) || folder.exists(CREATED) || folder.exists(SeenFile.NAME);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + folder.path() + ": " + e.getMessage(), e);
    }
  }

  private List<ByteString> recover(ByteString first) throws IOException {
    lock = folder.lock();
    List<ByteString> records = List.of(first);
    if (folder.exists(LOG)) {
      file = folder.open(LOG);
      var scan = SectorScan.of(file, /* keepsPayloads= */ true);
      records = recordsOf(scan);
      continueAt(scan.end());
      if (!scan.isSynced()) {
        // After a failed sync, the cache can show bytes that no later sync would write.
        rewrite(records);
        LOGGER.info("repaired an interrupted write in {}", folder.path());
      }
      folder.delete(NEXT);
      folder.sync(); // The last process may have ended right after a rename.
    } else if (folder.exists(CREATED)) {
      throw UnusableLogException.damaged("the file is missing");
    } else {
      end = Sectors.End.ofHeader(Arrays.hashCode(first.toByteArray()));
      rewrite(records);
    }
    folder.open(CREATED).close();
    folder.sync();
    return records;
  }

  private List<ByteString> recordsOf(SectorScan scan) throws UnusableLogException {
    List<ByteString> records;
    try {
      records = ByteRecords.split(scan.payloads(), scan.payloadBytes());
    } catch (IndexOutOfBoundsException _) {
      throw UnusableLogException.damaged("a record is incomplete");
    }
    String found = records.removeFirst().toStringUtf8();
    if (!found.equals(owner)) {
      throw new UnusableLogException(
          "expected the log of %s, got that of %s. Correct the names or the data directory, and keep this folder for its owner"
              .formatted(owner, found));
    }
    return records;
  }

  /** Adds a record at the next {@link #sync}. */
  public void append(ByteString record) throws IOException {
    run(() -> writer().append(record));
  }

  /** Makes the records since the last sync durable. A crash keeps all of them or none. */
  public void sync() throws IOException {
    run(this::commit);
  }

  /**
   * Notes in the header how far the file is synced, so that recovery takes the loss of those
   * sectors for damage and not for a torn write. Call it regularly: a commit leaves it out, to save
   * a write.
   */
  public void declareSynced() throws IOException {
    run(
        () -> {
          if (declared < end.position()) {
            writeHeader(file(), end);
            declared = end.position();
          }
        });
  }

  /**
   * Replaces all records, including unsynced ones, atomically and durably, unless they are damaged.
   */
  public void replace(Iterable<ByteString> records) throws IOException {
    run(
        () -> {
          if (!SectorScan.of(file(), /* keepsPayloads= */ false).end().equals(end)) {
            throw UnusableLogException.damaged("it changed while this node was using it");
          }
          rewrite(records);
        });
  }

  /** Discards unsynced changes, and unlocks the folder. */
  @Override
  public void close() {
    try {
      declareSynced();
    } catch (IOException _) {
      // The next start repairs the file.
    }
    failure = new IOException("the log is closed");
    try (var _ = lock;
        var _ = file) {
      lock = null;
      file = null;
    } catch (IOException e) {
      failure = e; // Nothing that was synced depends on the close.
    }
  }

  private void commit() throws IOException {
    if (writer().hasChanges()) {
      var next = writer().endCommit();
      file().sync();
      end = next;
    }
  }

  private void rewrite(Iterable<ByteString> records) throws IOException {
    var written = writeNext(records);
    if (file != null) {
      file.close(); // Windows cannot replace an open file.
    }
    folder.rename(NEXT, LOG);
    folder.sync();
    file = folder.open(LOG);
    continueAt(written);
  }

  private Sectors.End writeNext(Iterable<ByteString> records) throws IOException {
    // The stamp is odd, and so differs from zeros as well as from the blocks of earlier files.
    var start = Sectors.End.ofHeader((end.stamp() | 1) + 2);
    folder.delete(NEXT);
    try (var next = folder.open(NEXT)) {
      var out = new SectorWriter(next, start, /* roomEnd= */ Long.MAX_VALUE, bytesMax);
      out.append(ByteString.copyFromUtf8(owner));
      for (ByteString record : records) {
        out.append(record);
      }
      var written = out.endCommit();
      writeHeader(next, written);
      next.sync();
      return written;
    } catch (IOException e) {
      try {
        folder.delete(NEXT); // It may have filled the disk.
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  private static void writeHeader(Handle to, Sectors.End synced) throws IOException {
    to.write(0, new Sectors.Header(synced.stamp(), synced.position()).encode(), Sectors.SIZE);
  }

  private void continueAt(Sectors.End next) throws IOException {
    end = next;
    declared = next.position();
    writer = new SectorWriter(file(), next, file().size(), bytesMax);
  }

  private Handle file() {
    return requireNonNull(file);
  }

  private SectorWriter writer() {
    return requireNonNull(writer);
  }

  /** Any failure, even a lack of heap, can leave half a record. So the first one is final. */
  private void run(Work work) throws IOException {
    if (failure == null) {
      try {
        work.run();
        return;
      } catch (IOException e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        failure = e;
        throw e;
      }
    }
    String path = folder.path() + "/" + LOG + ": ";
    throw failure instanceof UnusableLogException unusable
        ? unusable.at(path, node)
        : new IOException(path + failure, failure);
  }
}
