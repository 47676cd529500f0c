package io.roster.node.log.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Behind;
import io.roster.node.log.internal.message.LogMessage.Changes;
import io.roster.node.log.internal.message.LogMessage.Follow;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends a voter's changes to the nodes that subscribe, and each node's receipts to that node. It
 * keeps the changes since the snapshot before the last, and has no queue for a subscriber.
 *
 * <p>Each message wakes two threads of its receiver. So in a long run of quick commits, a node that
 * proposes nothing gets the changes only once in each {@link #PACE}. A node that competes for a
 * lock has receipts, and still hears of each release at once.
 */
public final class LogFeed {
  /** A subscriber gets no further change while it has not acknowledged this many bytes. */
  static final int WINDOW_BYTES = 512 * 1024;

  public static final Duration PACE = Duration.ofMillis(10);

  /** A subscriber may be 50 messages ahead of the pace, so that short bursts are not delayed. */
  private static final long CREDIT_NANOS = 50 * PACE.toNanos();

  private static final long SUBSCRIPTION_NANOS = 3_000_000_000L;

  private final long log;
  private final LogMessage.Sender sender;
  private final List<Kept> kept = new ArrayList<>();
  private final Map<NodeName, Subscriber> subscribers = new LinkedHashMap<>();
  private long first;
  private long snapshotPosition;
  private long bytes;

  private record Kept(ByteString change, long bytesBefore) {}

  private static final class Subscriber {
    long acknowledged;
    long sent;
    long heardNanos;

    /** It gets no changes before this time, except with a receipt or on request. */
    long dueNanos = Long.MIN_VALUE;
  }

  public LogFeed(long log, long position, LogMessage.Sender sender) {
    this.log = log;
    this.sender = sender;
    first = position;
    snapshotPosition = position;
  }

  public void add(ByteString change) {
    kept.add(new Kept(change, bytes));
    bytes += LogMessage.weight(change);
  }

  public long bytesSinceSnapshot() {
    return bytes - bytesBefore(snapshotPosition);
  }

  /** Whether a new snapshot would be nearer to that position than the last. */
  public boolean hasChangesBefore(long position) {
    return snapshotPosition < Math.min(position, end());
  }

  public void snapshotTaken() {
    kept.subList(0, (int) (snapshotPosition - first)).clear();
    first = snapshotPosition;
    snapshotPosition = end();
    subscribers.values().removeIf(it -> it.acknowledged < first);
  }

  /** Always replies, so that the subscriber notices a lost message. */
  public void follow(NodeName node, Follow follow, long nowNanos) {
    if (follow.log() != log || follow.position() < first) {
      subscribers.remove(node);
      sender.send(node, new Behind());
      return;
    }
    Subscriber to = subscribers.computeIfAbsent(node, _ -> new Subscriber());
    to.heardNanos = nowNanos;
    to.acknowledged = follow.position();
    to.sent = follow.rewinds() ? to.acknowledged : Math.max(to.sent, to.acknowledged);
    send(node, to, Optional.empty());
  }

  /**
   * Sends the new changes, with the receipts of the same entry. If it has kept some back, it
   * returns the time after which to call it again.
   */
  public Optional<Duration> publish(List<Receipt> receipts, long nowNanos) {
    for (Receipt receipt : receipts) {
      Subscriber to = subscribers.get(receipt.proposer().name());
      if (to != null) {
        send(receipt.proposer().name(), to, Optional.of(receipt));
        to.dueNanos = Long.MIN_VALUE;
      }
    }
    subscribers.forEach(
        (node, to) -> {
          if (hasNext(to) && nowNanos >= to.dueNanos) {
            to.dueNanos = Math.max(to.dueNanos, nowNanos - CREDIT_NANOS) + PACE.toNanos();
            send(node, to, Optional.empty());
          }
        });
    return subscribers.values().stream()
        .filter(this::hasNext)
        .map(it -> Duration.ofNanos(it.dueNanos - nowNanos))
        .min(Comparator.naturalOrder());
  }

  public void forgetSilent(long nowNanos) {
    subscribers.values().removeIf(it -> nowNanos - it.heardNanos > SUBSCRIPTION_NANOS);
  }

  private void send(NodeName node, Subscriber to, Optional<Receipt> receipt) {
    long from = to.sent;
    var changes = new ArrayList<ByteString>();
    for (; hasNext(to); to.sent++) {
      changes.add(kept.get((int) (to.sent - first)).change());
    }
    sender.send(node, new Changes(log, from, changes, receipt));
  }

  private boolean hasNext(Subscriber to) {
    return to.sent < end() && bytesBefore(to.sent) - bytesBefore(to.acknowledged) < WINDOW_BYTES;
  }

  private long bytesBefore(long position) {
    return position < end() ? kept.get((int) (position - first)).bytesBefore() : bytes;
  }

  private long end() {
    return first + kept.size();
  }
}
