package io.roster.node.log.internal.protocol;

import com.google.common.collect.Iterables;
import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Collects a leader's batches while its previous entry commits, and measures the log's time. */
public final class NextEntry {
  /** How long a single batch waits for the one that is to follow it. */
  public static final Duration LINGER = Duration.ofMillis(3);

  /** Further batches are dropped, and their proposers repeat them. */
  static final int WAITING_BYTES_MAX = 16 << 20;

  private static final int ENTRY_BYTES = 256 * 1024;

  /** An election loses the time since the last entry, so entries follow at least this often. */
  private static final long PERIOD_NANOS = 250_000_000L;

  /** A longer gap was an outage that the leader has survived. */
  private static final long GAP_NANOS_MAX = 1_500_000_000L;

  /** Fewer concurrent commands never wait for each other. A hand-over of a lock has fewer. */
  private static final int GROUP_MIN = 6;

  private final GroupCommit group = new GroupCommit();
  private final SequencedMap<NodeId, Batch> waiting = new LinkedHashMap<>();
  private List<Batch> committing = List.of();
  private long waitingBytes;
  private long previousNanos;
  private long readyNanos;
  private boolean isDue;
  private boolean holdsTime;

  public NextEntry(long electedNanos) {
    previousNanos = electedNanos;
  }

  /** Keeps only the latest batch of each proposer. A slow commit causes no second entry. */
  public void add(Batch batch, long nowNanos) {
    readyNanos = nowNanos + (batch.isFollowed() && waiting.isEmpty() ? LINGER.toNanos() : 0);
    if (committing.contains(batch)) {
      return;
    }
    Batch older = waiting.get(batch.proposer());
    long bytes = waitingBytes + batch.bytes() - (older == null ? 0 : older.bytes());
    if (bytes <= WAITING_BYTES_MAX && (older == null || older.number() < batch.number())) {
      waiting.put(batch.proposer(), batch);
      waitingBytes = bytes;
    }
  }

  public void committed(long nowNanos) {
    if (!committing.isEmpty()) {
      int commands = 0;
      for (Batch batch : Iterables.concat(committing, waiting.values())) {
        commands += batch.commands().size();
      }
      group.committed(commands < GROUP_MIN ? 0 : committing.size() + waiting.size(), nowNanos);
      committing = List.of();
    }
  }

  public void holdTime(boolean holds) {
    holdsTime = holds;
  }

  public void checkDue(long untilDueNanos, long nowNanos) {
    isDue =
        untilDueNanos != Long.MAX_VALUE
            && nowNanos - previousNanos >= Math.min(untilDueNanos, PERIOD_NANOS);
  }

  public boolean isReady(long nowNanos) {
    return isDue || (!waiting.isEmpty() && delayNanos(nowNanos) == 0);
  }

  /** How much longer the batches wait for others; zero if there are none. */
  public long delayNanos(long nowNanos) {
    return waiting.isEmpty() || waitingBytes >= ENTRY_BYTES
        ? 0
        : Math.max(readyNanos - nowNanos, group.delayNanos(waiting.size(), nowNanos));
  }

  public LogStep take(long nowNanos) {
    var batches = new ArrayList<Batch>();
    long before = waitingBytes;
    while (!waiting.isEmpty() && before - waitingBytes < ENTRY_BYTES) {
      batches.add(waiting.pollFirstEntry().getValue());
      waitingBytes -= batches.getLast().bytes();
    }
    long elapsed = holdsTime ? 0 : Math.min(nowNanos - previousNanos, GAP_NANOS_MAX);
    previousNanos = nowNanos;
    isDue = false;
    committing = batches;
    group.started(batches.size(), nowNanos);
    return new LogStep(elapsed, batches);
  }
}
