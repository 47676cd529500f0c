package io.roster.node.log.internal.file;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.file.LogContents.Entry;
import io.roster.node.log.internal.file.LogContents.Snapshot;
import io.roster.node.log.internal.file.LogFolder.Handle;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Stores a voter's record, snapshot and entries in one file. Not thread-safe.
 *
 * <p>After an {@link IOException}, the failed change may or may not be stored, and all later reads
 * and writes fail. Close the log, open it again, and continue from the contents that this returns.
 */
public final class LogFile implements AutoCloseable {
  private static final String LOG = "log";
  private static final String NEXT = "log.next";

  /** An empty file. It distinguishes a lost log from a first start. */
  private static final String CREATED = "created";

  /**
   * Bounds the file.
   *
   * @param fileBytes a write beyond this size fails
   * @param slackBytes the file is compacted when it exceeds twice its last compact size by this
   *     much
   */
  public record Limits(long fileBytes, long slackBytes) {
    public static final Limits DEFAULT = new Limits(2L << 30, 16 << 20);
  }

  /**
   * The result of recovery.
   *
   * @param contents durable, even if their sync had failed
   * @param tornBytes the size of the incomplete commit that was dropped, or 0
   */
  public record Opened(LogFile file, LogContents contents, long tornBytes) {}

  private final LogFolder folder;
  private final LogRecords.Owner owner;
  private final Limits limits;
  private @Nullable Closeable lock;
  private @Nullable Handle file;
  private @Nullable SectorWriter writer;
  private @Nullable Throwable failure;
  private Sectors.End end;
  private long compactAbove;
  private long snapshotIndex;
  private long lastIndex;

  private LogFile(LogFolder folder, LogRecords.Owner owner, Limits limits, int seed) {
    this.folder = folder;
    this.owner = owner;
    this.limits = limits;
    this.end = Sectors.End.ofHeader(seed);
  }

  /**
   * Locks the folder and recovers its log. A folder that never had one gets an empty log with
   * {@code firstVoter}.
   *
   * @throws UnusableLogException if the log needs an operator. Other failures may be temporary.
   */
  public static Opened open(LogFolder folder, String cluster, String node, ByteString firstVoter)
      throws IOException {
    return open(folder, cluster, node, firstVoter, Limits.DEFAULT);
  }

  public static Opened open(
      LogFolder folder, String cluster, String node, ByteString firstVoter, Limits limits)
      throws IOException {
    var log =
        new LogFile(
            folder,
            new LogRecords.Owner(cluster, node),
            limits,
            Arrays.hashCode(firstVoter.toByteArray()));
    try {
      return log.call(() -> log.recover(firstVoter));
    } catch (Throwable e) {
      log.close();
      throw e;
    }
  }

  private Opened recover(ByteString firstVoter) throws IOException {
    lock = folder.lock();
    var contents = LogContents.empty(firstVoter);
    long tornBytes = 0;
    if (folder.exists(LOG)) {
      file = folder.open(LOG);
      var reader = new SectorReader(file);
      contents = LogRecords.replay(reader, owner, 0);
      continueAt(reader.end(), contents);
      tornBytes = file().size() - size();
      if (!reader.isSynced() || size() > compactAbove) {
        // After a failed sync, the cache can show bytes that no later sync would write.
        rewrite(contents);
      } else {
        folder.delete(NEXT);
        folder.sync(); // The last process may have ended right after a rename.
      }
    } else if (folder.exists(CREATED)) {
      throw UnusableLogException.damaged("the file is missing");
    } else {
      rewrite(contents);
    }
    folder.open(CREATED).close();
    folder.sync();
    return new Opened(this, contents, tornBytes);
  }

  /** Replaces the voter's record at the next {@link #sync}. */
  public void setVoter(ByteString voter) throws IOException {
    run(() -> LogRecords.writeVoter(writer(), voter));
  }

  /** Adds an entry at the next {@link #sync}. It must follow {@link #lastIndex}. */
  public void append(Entry entry) throws IOException {
    run(
        () -> {
          entry.checkFollows(lastIndex);
          LogRecords.writeEntry(writer(), entry);
          lastIndex++;
        });
  }

  /** Removes the entries from this index on at the next {@link #sync}. The snapshot stays. */
  public void truncateFrom(long index) throws IOException {
    run(
        () -> {
          long first = Math.max(index, snapshotIndex + 1);
          if (first <= lastIndex) {
            LogRecords.writeTruncation(writer(), first);
            lastIndex = first - 1;
          }
        });
  }

  /** Makes the changes since the last sync durable. A crash keeps all of them or none. */
  public void sync() throws IOException {
    run(this::commit);
  }

  /**
   * Syncs, and then stores a snapshot atomically and durably, unless the stored one is as new.
   * Drops the entries that it covers, and all others if the entry at its index has another term.
   */
  public void saveSnapshot(Snapshot snapshot) throws IOException {
    sync();
    if (snapshot.index() > snapshotIndex) {
      run(() -> rewrite(replay(snapshot.index()).after(snapshot)));
    }
  }

  /** Replaces everything, including unsynced changes, atomically and durably. */
  public void replace(LogContents contents) throws IOException {
    run(() -> rewrite(contents));
  }

  /** Syncs, and then reads the whole file. */
  public LogContents read() throws IOException {
    sync();
    return call(() -> replay(0));
  }

  /** The index of the last entry, synced or not, or else that of the snapshot. */
  public long lastIndex() {
    return lastIndex;
  }

  /** The synced bytes of the file. */
  public long size() {
    return end.position();
  }

  /** Discards unsynced changes, and unlocks the folder. */
  @Override
  public void close() {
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
      writer().writeHeader(); // The next commit syncs it.
      end = next;
      if (size() > compactAbove) {
        rewrite(replay(0));
      }
    }
  }

  private LogContents replay(long covered) throws IOException {
    var reader = new SectorReader(file());
    if (!reader.end().equals(end)) {
      throw UnusableLogException.damaged("it changed while this node was using it");
    }
    return LogRecords.replay(reader, owner, covered);
  }

  private void rewrite(LogContents contents) throws IOException {
    var written = writeNext(contents);
    if (file != null) {
      file.close(); // Windows cannot replace an open file.
    }
    folder.rename(NEXT, LOG);
    folder.sync();
    file = folder.open(LOG);
    continueAt(written, contents);
  }

  private Sectors.End writeNext(LogContents contents) throws IOException {
    // The stamp is odd, and so differs from zeros as well as from the blocks of earlier files.
    var start = Sectors.End.ofHeader((end.stamp() | 1) + 2);
    folder.delete(NEXT);
    try (var next = folder.open(NEXT)) {
      var out = new SectorWriter(next, start, limits.fileBytes());
      LogRecords.writeAll(out, owner, contents);
      var written = out.endCommit();
      out.writeHeader();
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

  private void continueAt(Sectors.End next, LogContents contents) {
    end = next;
    writer = new SectorWriter(file(), next, limits.fileBytes());
    compactAbove = 2 * LogRecords.sizeOf(contents) + limits.slackBytes();
    snapshotIndex = contents.snapshot().index();
    lastIndex = contents.lastIndex();
  }

  private Handle file() {
    return requireNonNull(file);
  }

  private SectorWriter writer() {
    return requireNonNull(writer);
  }

  private interface Action {
    void run() throws IOException;
  }

  private interface Query<T> {
    T call() throws IOException;
  }

  private void run(Action action) throws IOException {
    call(
        () -> {
          action.run();
          return this;
        });
  }

  /** Any failure, even a lack of heap, can leave half a record. So the first one is final. */
  private <T> T call(Query<T> query) throws IOException {
    if (failure == null) {
      try {
        return query.call();
      } catch (IOException e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        failure = e;
        throw e;
      }
    }
    String path = folder.path() + "/" + LOG + ": ";
    throw failure instanceof UnusableLogException
        ? new UnusableLogException(path + failure.getMessage())
        : new IOException(path + failure, failure);
  }
}
