package io.roster.core.internal.budget;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which calls a server refuses because their replies would be late. It exists from a missed
 * deadline until the mailbox is empty, so other servers pay nothing. The server updates it, and any
 * thread may call {@link #admits}.
 *
 * <p>Dropping expired calls is not enough: under overload, the oldest call that is left has no time
 * for its handler.
 */
public final class LateCalls {
  /** Calls that expire together count as one miss, because a single pause is no overload. */
  private static final int MISSES_TOLERATED = 2;

  /** A shorter queue admits every call, so that the server does not run out of work. */
  private static final int SHORT_QUEUE = 16;

  /**
   * The part of the wait that is kept in reserve for the store, the network and a wrong estimate.
   */
  private static final double RESERVE = 0.25;

  private static final double REPLY_NANOS_MAX = (double) Duration.ofMillis(100).toNanos();
  private static final long CALM_NANOS = Duration.ofMinutes(1).toNanos();

  /** The weight that earlier measurements keep at each new one. */
  private static final double DECAY = 0.97;

  private int misses;
  private boolean hasRunSinceMiss = true;

  private double busyNanos;

  /** Dropped calls count too, because they shorten the wait of those behind them. */
  private double messages;

  private double callNanos;
  private double calls;

  /** The mean time in which the queue advances by one message; zero while misses are tolerated. */
  private volatile double stepNanos;

  /** How long handlers have run since the last miss or refusal. */
  private final AtomicLong calmNanos = new AtomicLong();

  /** A call has expired in the mailbox, or was refused at its turn. */
  public void onMissed() {
    messages++;
    calmNanos.set(0);
    if (hasRunSinceMiss && !isRefusing()) {
      misses++;
    }
    hasRunSinceMiss = false;
  }

  public void onHandled(boolean isCall, long nanos) {
    hasRunSinceMiss = true;
    calmNanos.addAndGet(nanos);
    busyNanos = busyNanos * DECAY + nanos;
    messages = messages * DECAY + 1;
    if (isCall) {
      callNanos = callNanos * DECAY + nanos;
      calls = calls * DECAY + 1;
    }
    stepNanos = isRefusing() ? busyNanos / messages : 0;
  }

  private boolean isRefusing() {
    return misses > MISSES_TOLERATED;
  }

  /** Whether a server that is never idle has caught up. */
  public boolean isOver() {
    return calmNanos.get() > CALM_NANOS;
  }

  /** Whether a call with this much time left may wait behind {@code queued} messages. */
  public boolean admits(long restNanos, int queued) {
    if (queued < SHORT_QUEUE || queued * stepNanos * (1 + RESERVE) <= Math.max(0, restNanos)) {
      return true;
    }
    calmNanos.set(0);
    return false;
  }

  /** Whether a call whose turn has come may run, while {@code queued} messages wait behind it. */
  public boolean mayRun(long restNanos, int queued) {
    if (!isRefusing() || queued == 0 || calls == 0) {
      return true;
    }
    return restNanos >= callNanos / calls + Math.min(queued * stepNanos * RESERVE, REPLY_NANOS_MAX);
  }
}
