package io.roster.node.log.internal.voter;

import com.google.protobuf.ByteString;
import io.microraft.impl.log.RaftLog;
import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Follow;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.internal.protocol.LogFeed;
import io.roster.node.log.internal.protocol.StateDigests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Applies committed entries, feeds their changes to the nodes, and takes snapshots and digests. The
 * library's own snapshots count only entries, and one on request can corrupt its log in memory.
 */
final class VoterReplica {
  /** Entries and changes up to this size cause no snapshot. */
  private static final int SNAPSHOT_BYTES = 4 << 20;

  /** Other tasks run between such slices of a snapshot's encoding. */
  private static final long SLICE_NANOS = 5_000_000L;

  /** Digests are more frequent, and nothing waits for them. */
  private static final long DIGEST_SLICE_NANOS = 1_000_000L;

  /** A voter that has more entries to apply takes no digest, because the others have newer ones. */
  private static final int DIGEST_BACKLOG_MAX = 512;

  final AppliedLog applied;
  final StateDigests digests;
  final LogFeed feed;
  private final VoterStore store;
  private final VoterContext context;
  private final Executor later;

  /** This size always causes a snapshot, because the heap holds twice as much. */
  private final long snapshotBytesMax;

  /** Its image grows until nothing is unread. Then it is stored. */
  private LogSnapshot latest;

  private Iterator<ByteString> unread = Collections.emptyIterator();
  private long entryBytes;
  private long appliedIndex;
  private boolean isPublishPlanned;

  /** The rest of an image that is read only for its digest. */
  private Iterator<ByteString> unhashed = Collections.emptyIterator();

  /** Starts from the stored snapshot. */
  VoterReplica(
      VoterContext context,
      VoterStore store,
      LogMessage.Sender sender,
      Executor later,
      long heapBytes) {
    this.store = store;
    this.context = context;
    this.later = later;
    snapshotBytesMax = Math.max(SNAPSHOT_BYTES, heapBytes / 16);
    latest = store.snapshot();
    applied = new AppliedLog(context.states().get(), store.snapshot());
    feed = new LogFeed(store.snapshot().lineage().log(), applied.position(), sender);
    appliedIndex = latest.index();
    digests = new StateDigests(latest.lineage().log(), applied, context.scheduler().nowNanos());
  }

  void apply(RaftLog log, long index) {
    appliedIndex = index;
    Object operation = log.getLogEntry(index).getOperation();
    if (operation instanceof Seats seats) {
      snapshot(log, index, seats);
      return;
    }
    var step = (ByteString) operation;
    var receipts = new ArrayList<Receipt>();
    applied.apply(step, feed::add, receipts::add);
    publish(receipts);
    entryBytes += LogMessage.weight(step);
    boolean needsDigest = digests.entryApplied(context.scheduler().nowNanos());
    // At such a multiple, the library would take a snapshot unless it finds one.
    if (index % context.snapshotEntries() == 0 || hasOutgrownSnapshot()) {
      snapshot(log, index, latest.seats());
    } else if (needsDigest && log.lastLogOrSnapshotIndex() - index <= DIGEST_BACKLOG_MAX) {
      startDigest();
    }
  }

  private void publish(List<Receipt> receipts) {
    Optional<Duration> delay = feed.publish(receipts, context.scheduler().nowNanos());
    if (delay.isPresent() && !isPublishPlanned) {
      isPublishPlanned = true;
      context.scheduler().after(delay.get(), () -> later.execute(this::publishRest));
    }
  }

  private void publishRest() {
    isPublishPlanned = false;
    publish(List.of());
  }

  /** A node that doubts its view gets a new snapshot, so that the view does not go back. */
  void follow(RaftLog log, NodeName node, Follow follow) {
    boolean isDoubted = follow.log() == 0 && follow.position() > 0;
    if (isDoubted && !unread.hasNext() && feed.hasChangesBefore(follow.position())) {
      snapshot(log, appliedIndex, latest.seats());
    }
    if (!isDoubted || !unread.hasNext()) {
      feed.follow(node, follow, context.scheduler().nowNanos());
    }
  }

  void review(long nowNanos) {
    feed.forgetSilent(nowNanos);
    if (digests.checkQuiet(nowNanos)) {
      startDigest();
    }
  }

  /** Drops an unfinished digest, so that the heap holds only one copy of the state for them. */
  private void startDigest() {
    boolean isRunning = unhashed.hasNext();
    unhashed = digests.image(appliedIndex);
    if (!isRunning) {
      later.execute(this::hash);
    }
  }

  private void hash() {
    long start = context.scheduler().nowNanos();
    while (unhashed.hasNext() && context.scheduler().nowNanos() - start < DIGEST_SLICE_NANOS) {
      unhashed.next();
    }
    if (unhashed.hasNext()) {
      later.execute(this::hash);
    } else {
      unhashed = Collections.emptyIterator(); // Frees the state's copy.
    }
  }

  /** Entries beyond the size of their changes are mostly renewals, which are quick to replay. */
  private boolean hasOutgrownSnapshot() {
    long size = store.snapshot().image().size();
    long changes = feed.bytesSinceSnapshot();
    return changes + Math.min(entryBytes, changes) > Math.max(size / 2, SNAPSHOT_BYTES)
        || changes + entryBytes > Math.clamp(2 * size, SNAPSHOT_BYTES, snapshotBytesMax);
  }

  private void snapshot(RaftLog log, long index, Seats seats) {
    encode(Long.MAX_VALUE); // Entries must not outrun the snapshots.
    LogSnapshot previous = latest;
    int term = log.getLogEntry(index).getTerm();
    latest = new LogSnapshot(previous.lineage(), index, term, seats, SpilledBytes.EMPTY);
    unread = digests.image(index);
    // A follower that lags a little then needs no snapshot.
    int kept = RaftLog.getMaxLogEntryCountToKeepAfterSnapshot(context.snapshotEntries());
    log.setSnapshot(RaftStorage.entryOf(latest), Math.max(previous.index(), index - kept));
    feed.snapshotTaken();
    entryBytes = 0;
    encode(SLICE_NANOS);
  }

  private void encode(long nanos) {
    if (!unread.hasNext()) {
      return;
    }
    long start = context.scheduler().nowNanos();
    do {
      latest = latest.withImage(unread.next()).after(latest);
    } while (unread.hasNext() && context.scheduler().nowNanos() - start < nanos);
    if (unread.hasNext()) {
      later.execute(() -> encode(SLICE_NANOS));
    } else {
      unread = Collections.emptyIterator(); // Frees the state's copy.
      store.save(latest);
    }
  }
}
