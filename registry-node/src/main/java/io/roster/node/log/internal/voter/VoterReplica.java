package io.roster.node.log.internal.voter;

import com.google.protobuf.ByteString;
import io.microraft.impl.log.RaftLog;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.internal.protocol.LogFeed;
import io.roster.node.log.wire.RaftCodec;
import java.util.ArrayList;

/**
 * Applies committed entries, feeds their changes to the nodes, and takes snapshots. The library's
 * own snapshots count only entries, and one on request can corrupt its log in memory.
 */
final class VoterReplica {
  /** Entries and changes of this size cause a snapshot, once they also exceed the last one. */
  private static final int SNAPSHOT_BYTES = 4 << 20;

  final AppliedLog applied;
  final LogFeed feed;
  private final VoterStore store;
  private final int snapshotEntries;
  private long entryBytes;

  /** Starts from the stored snapshot. */
  VoterReplica(VoterContext context, VoterStore store, LogMessage.Sender sender) {
    this.store = store;
    snapshotEntries = context.snapshotEntries();
    applied = new AppliedLog(context.states().get(), store.snapshot());
    feed = new LogFeed(store.snapshot().lineage().log(), applied.position(), sender);
  }

  void apply(RaftLog log, long index) {
    Object operation = log.getLogEntry(index).getOperation();
    if (operation instanceof Seats seats) {
      snapshot(log, index, seats);
      return;
    }
    var step = (ByteString) operation;
    var receipts = new ArrayList<Receipt>();
    applied.apply(step, feed::add, receipts::add);
    feed.publish(receipts);
    entryBytes += LogMessage.weight(step);
    long bytesMax = Math.max(SNAPSHOT_BYTES, store.snapshot().image().size());
    // At such a multiple, the library would take a snapshot unless it finds one.
    if (index % snapshotEntries == 0 || entryBytes + feed.bytesSinceSnapshot() > bytesMax) {
      snapshot(log, index, store.snapshot().seats());
    }
  }

  private void snapshot(RaftLog log, long index, Seats seats) {
    LogSnapshot previous = store.snapshot();
    int term = log.getLogEntry(index).getTerm();
    store.save(new LogSnapshot(previous.lineage(), index, term, seats, applied.image()));
    // A follower that lags a little then needs no snapshot.
    int kept = RaftLog.getMaxLogEntryCountToKeepAfterSnapshot(snapshotEntries);
    log.setSnapshot(RaftCodec.toEntry(store.snapshot()), Math.max(previous.index(), index - kept));
    feed.snapshotTaken();
    entryBytes = 0;
  }
}
