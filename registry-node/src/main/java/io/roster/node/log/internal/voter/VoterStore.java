package io.roster.node.log.internal.voter;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.LogRecord;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.log.wire.LogCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A voter's record and copy of the log: in memory and in a file. After an {@code
 * UncheckedIOException}, close it and open another.
 */
final class VoterStore {
  /** Replaced records of this size cause a new file, so that elections cannot fill the disk. */
  static final int OBSOLETE_BYTES_MAX = 4 << 20;

  /** Each sync begins a new sector. */
  private static final int PADDING_BYTES = 512;

  private final DiskWatch watch;
  private final List<RaftEntry> entries = new ArrayList<>();
  private final LogFile file;
  private VoterRecord voter;
  private LogSnapshot snapshot = LogSnapshot.NONE;
  private long obsoleteBytes;
  private int adoptions;
  private boolean isUsed;

  /** {@link #isUsed()} has read the log up to here. */
  private long checkedIndex;

  /** The changes of seats among the entries. */
  private final List<Seats> changes = new ArrayList<>();

  @FunctionalInterface
  private interface Write {
    void to(LogFile file) throws IOException;
  }

  VoterStore(VoterContext context, DiskWatch watch) {
    this.watch = watch;
    voter = VoterRecord.fresh(context.self().name(), context.random());
    String node = context.self().name().value();
    file = new LogFile(context.voterFolder(), context.cluster(), node, LogFile.BYTES_MAX);
    ByteString first = LogCodec.RECORDS.encode(voter);
    var records = new AtomicReference<List<ByteString>>(List.of());
    try {
      write(it -> records.set(it.open(first)));
      Objects.requireNonNull(records.get())
          .forEach(it -> remember(LogCodec.RECORDS.decodeLogged(it)));
    } catch (Throwable e) {
      close();
      throw e;
    }
  }

  VoterRecord voter() {
    return voter;
  }

  LogSnapshot snapshot() {
    return snapshot;
  }

  /** Those after the snapshot. */
  List<RaftEntry> entries() {
    return Collections.unmodifiableList(entries);
  }

  int adoptions() {
    return adoptions;
  }

  long lastIndex() {
    return snapshot.index() + entries.size();
  }

  Seats latestSeats() {
    return changes.isEmpty() ? snapshot.seats() : changes.getLast();
  }

  /** Whether this copy has had a batch of any node, committed or not. */
  boolean isUsed() {
    if (!isUsed && checkedIndex < snapshot.index()) {
      isUsed =
          !LogCodec.IMAGES
              .decodeLogged(ByteRecords.split(snapshot.image()).getFirst())
              .receipts()
              .isEmpty();
      checkedIndex = snapshot.index();
    }
    while (!isUsed && checkedIndex < lastIndex()) {
      RaftEntry next = entries.get((int) (checkedIndex++ - snapshot.index()));
      isUsed = !LogCodec.STEPS.decodeLogged(next.step()).batches().isEmpty();
    }
    return isUsed;
  }

  VoterDisk disk() {
    int lastTerm = entries.isEmpty() ? snapshot.term() : entries.getLast().getTerm();
    return new VoterDisk(
        voter.id(),
        /* isDurable= */ true,
        snapshot.lineage(),
        lastTerm,
        lastIndex(),
        snapshot.index(),
        snapshot.seats(),
        latestSeats(),
        voter.retired());
  }

  /** Durable only after {@link #sync}. */
  void append(LogRecord record) {
    remember(record);
    write(it -> it.append(LogCodec.RECORDS.encode(record)));
  }

  private void remember(LogRecord record) {
    switch (record) {
      case VoterRecord next -> {
        voter = next;
        obsoleteBytes += PADDING_BYTES;
      }
      case LogSnapshot piece -> snapshot = piece.after(snapshot);
      case RaftEntry entry -> {
        long index = entry.getIndex();
        checkArgument(
            index > snapshot.index() && index <= lastIndex() + 1,
            "entry %s is out of order",
            index);
        while (lastIndex() >= index) {
          obsoleteBytes += entries.removeLast().step().size() + PADDING_BYTES;
        }
        changes.removeIf(it -> it.index() >= index);
        checkedIndex = Math.min(checkedIndex, index - 1);
        entries.add(entry);
        entry.seats().ifPresent(changes::add);
      }
    }
  }

  void sync() {
    watch.sync(() -> write(LogFile::sync));
    if (obsoleteBytes > OBSOLETE_BYTES_MAX) {
      rewrite();
    }
  }

  /** See {@link LogFile#declareSynced}. */
  void declareSynced() {
    write(LogFile::declareSynced);
  }

  void save(VoterRecord next) {
    append(next);
    sync();
  }

  /** Keeps later entries only if they continue the snapshot's history, as Raft requires. */
  void save(LogSnapshot next) {
    boolean continues =
        next.lineage().equals(snapshot.lineage())
            && entries.stream()
                .anyMatch(it -> it.getIndex() == next.index() && it.getTerm() == next.term());
    entries.removeIf(it -> !continues || it.getIndex() <= next.index());
    changes.removeIf(it -> !continues || it.index() <= next.index());
    snapshot = next;
    checkedIndex = 0;
    rewrite();
  }

  /**
   * Stores a snapshot from outside Raft with its sender's term, and ends any pledge, in one write.
   */
  void adopt(LogSnapshot next, int term) {
    boolean keepsVote = next.lineage().equals(snapshot.lineage()) && voter.term() >= term;
    voter =
        (keepsVote ? voter : voter.withTerm(term, Optional.empty())).withPledge(Optional.empty());
    adoptions++;
    save(next);
  }

  private void rewrite() {
    Iterable<LogRecord> records = Iterables.concat(snapshot.pieces(), List.of(voter), entries);
    write(it -> it.replace(Iterables.transform(records, this::nextStep)));
    obsoleteBytes = 0;
  }

  private ByteString nextStep(LogRecord record) {
    watch.progressed();
    return LogCodec.RECORDS.encode(record);
  }

  void close() {
    write(LogFile::close);
  }

  private long write(Write write) {
    return watch.run(() -> write.to(file));
  }
}
