package io.roster.node.log.internal.voter;

import com.google.protobuf.ByteString;
import io.microraft.model.log.LogEntry;
import io.roster.core.internal.log.Loggers;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.file.LogContents;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.log.wire.StoredLogCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A voter's record and copy of the log: in memory, and in a file if it has a folder. After an
 * {@code UncheckedIOException}, close it and open another.
 */
final class VoterStore {
  private static final Logger LOG = Loggers.of(VoterStore.class);

  private final DiskWatch watch;
  private final List<LogEntry> entries = new ArrayList<>();
  private @Nullable LogFile file;
  private VoterRecord voter;
  private LogSnapshot snapshot = LogSnapshot.NONE;

  /** The changes of seats among the entries. */
  private final List<Seats> changes = new ArrayList<>();

  @FunctionalInterface
  private interface Write {
    void to(LogFile file) throws IOException;
  }

  VoterStore(VoterContext context, DiskWatch watch) {
    this.watch = watch;
    voter = VoterRecord.fresh(context.self().name(), context.random());
    context.folder().ifPresent(folder -> watch.run(() -> open(folder, context.cluster())));
  }

  private void open(LogFolder folder, String cluster) throws IOException {
    var opened =
        LogFile.open(folder, cluster, voter.id().name().value(), StoredLogCodec.encode(voter));
    file = opened.file();
    if (opened.tornBytes() > 0) {
      LOG.info("dropped an incomplete write of {} bytes in {}", opened.tornBytes(), folder.path());
    }
    try {
      voter = StoredLogCodec.voter(opened.contents().voter());
      List<ByteString> chunks = opened.contents().snapshot().chunks();
      if (!chunks.isEmpty()) {
        var image = ByteString.copyFrom(chunks.subList(1, chunks.size()));
        snapshot = StoredLogCodec.snapshot(chunks.getFirst()).withImage(image);
      }
      for (var entry : opened.contents().entries()) {
        remember(StoredLogCodec.entry(entry.bytes()));
      }
    } catch (WireException e) {
      close();
      throw new IllegalStateException(folder.path() + ": " + e.getMessage(), e);
    }
  }

  VoterRecord voter() {
    return voter;
  }

  LogSnapshot snapshot() {
    return snapshot;
  }

  /** Those after the snapshot. */
  List<LogEntry> entries() {
    return Collections.unmodifiableList(entries);
  }

  long lastIndex() {
    return snapshot.index() + entries.size();
  }

  Seats latestSeats() {
    return changes.isEmpty() ? snapshot.seats() : changes.getLast();
  }

  VoterDisk disk() {
    int lastTerm = entries.isEmpty() ? snapshot.term() : entries.getLast().getTerm();
    return new VoterDisk(
        voter.id(),
        file != null,
        snapshot.lineage(),
        lastTerm,
        lastIndex(),
        snapshot.seats(),
        latestSeats(),
        voter.retired());
  }

  /** Durable only after {@link #sync}, as is a truncation. */
  void append(LogEntry entry) {
    write(
        it ->
            it.append(
                new LogContents.Entry(
                    entry.getIndex(), entry.getTerm(), StoredLogCodec.encode(entry))));
    remember(entry);
  }

  private void remember(LogEntry entry) {
    entries.add(entry);
    if (entry.getOperation() instanceof Seats seats) {
      changes.add(seats);
    }
  }

  void truncateFrom(long index) {
    write(it -> it.truncateFrom(index));
    entries.removeIf(it -> it.getIndex() >= index);
    changes.removeIf(it -> it.index() >= index);
  }

  void sync() {
    watch.synced(write(LogFile::sync));
  }

  void save(VoterRecord next) {
    write(it -> it.setVoter(StoredLogCodec.encode(next)));
    sync();
    voter = next;
  }

  /** Stores a later snapshot of the same log. */
  void save(LogSnapshot next) {
    write(it -> it.saveSnapshot(stored(next)));
    snapshot = next;
    entries.removeIf(it -> it.getIndex() <= next.index());
    changes.removeIf(it -> it.index() <= next.index());
  }

  /** Replaces the copy and ends any pledge, in one write. */
  void adopt(LogSnapshot next) {
    boolean keepsVote = next.lineage().equals(snapshot.lineage()) && voter.term() >= next.term();
    VoterRecord joined =
        (keepsVote ? voter : voter.withTerm(next.term(), Optional.empty()))
            .withPledge(Optional.empty());
    write(
        it -> it.replace(new LogContents(StoredLogCodec.encode(joined), stored(next), List.of())));
    voter = joined;
    snapshot = next;
    entries.clear();
    changes.clear();
  }

  void close() {
    write(LogFile::close);
  }

  private long write(Write write) {
    LogFile open = file;
    return open == null ? 0 : watch.run(() -> write.to(open));
  }

  private static LogContents.Snapshot stored(LogSnapshot snapshot) {
    var chunks = new ArrayList<>(snapshot.pieces());
    chunks.addFirst(StoredLogCodec.encode(snapshot.withImage(ByteString.EMPTY)));
    return new LogContents.Snapshot(snapshot.index(), snapshot.term(), chunks);
  }
}
