package io.roster.net.membership.internal.swim;

import io.roster.net.membership.GossipOptions.Extension;
import java.time.Duration;

/**
 * Pings this node through its own socket. While the ping is overdue, failed probes prove nothing.
 * The check is ignored if no ping has ever returned, or if one is overdue by 30 seconds.
 *
 * <p>Lifeguard alone does not help if a node's own fault outlasts the longest suspicion timeout.
 * Splits are still detected, because a host always reaches itself.
 */
final class SelfPing {

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  /** After this many losses in a row, assume that the host has no route to itself. */
  private static final int FIRST_ATTEMPTS = 16;

  private final Context context;
  private long sequence;

  /** The sequence of the first retry; equal to {@code sequence} until then. */
  private long secondSequence;

  private long secondAtNanos;

  /** When the current or last ping was first sent, not counting an attempt known to be lost. */
  private long firstSentAtNanos = Long.MIN_VALUE / 2;

  private long sentAtNanos = Long.MIN_VALUE / 2;

  private boolean pending;
  private boolean hasReturned;
  private int sent;

  SelfPing(Context context) {
    this.context = context;
  }

  /** Retries until a ping returns. Otherwise one lost ping at startup would disable the check. */
  void pingUntilReturned() {
    if (!hasReturned && sent < FIRST_ATTEMPTS) {
      ping();
    }
  }

  /**
   * Sends a ping unless one is pending. Retries an overdue one, because a full buffer drops local
   * datagrams too.
   *
   * <p>The first retry has its own sequence: if it returns first, the original was lost and not
   * delayed. Later retries count as the original, because repeated loss means that the socket is
   * not being read.
   */
  void ping() {
    if (!context.options.has(Extension.ECHO)) {
      return;
    }
    if (!pending) {
      pending = true;
      firstSentAtNanos = context.nowNanos;
      sequence = context.nextSequence();
      secondSequence = sequence;
      send(sequence);
    } else if (context.nowNanos - sentAtNanos > context.options.probeTimeout().toNanos()) {
      if (secondSequence == sequence) {
        secondSequence = context.nextSequence();
        secondAtNanos = context.nowNanos;
        send(secondSequence);
      } else {
        send(sequence);
      }
    }
  }

  private void send(long pingSequence) {
    sentAtNanos = context.nowNanos;
    sent++;
    context.emit(new GossipEffect.Echo(pingSequence));
  }

  /** Returns the ping's round trip in nanoseconds, or zero if it is not the pending one. */
  long received(long pingSequence) {
    if (!pending || (pingSequence != sequence && pingSequence != secondSequence)) {
      return 0;
    }
    if (pingSequence != sequence) {
      firstSentAtNanos = secondAtNanos;
    }
    pending = false;
    hasReturned = true;
    return context.nowNanos - firstSentAtNanos;
  }

  /** Whether a ping sent at or after {@code sinceNanos} has returned, or the check is ignored. */
  boolean canReceiveSince(long sinceNanos) {
    if (!hasReturned || (pending && context.nowNanos - firstSentAtNanos > TIMEOUT_NANOS)) {
      return true;
    }
    return !pending && firstSentAtNanos >= sinceNanos;
  }

  /** Whether this node is behind in reading its own socket by more than a probe timeout. */
  boolean isOverdue() {
    long age = context.nowNanos - firstSentAtNanos;
    return hasReturned
        && pending
        && age > context.options.probeTimeout().toNanos()
        && age <= TIMEOUT_NANOS;
  }
}
