package io.roster.core.internal.scheduler;

/**
 * A server's series of turns without a pause. Only the JDK's scheduler needs it. A pause does not
 * count if the last turn began late, because it was then probably caused by load. Used by one
 * thread at a time.
 */
public final class TurnStreak {
  /** How long consecutive turns may keep a JDK carrier before other threads get it. */
  private static final long STREAK_NANOS = 2_000_000;

  public final AdaptiveSpin spin = new AdaptiveSpin();
  private long began;
  private long scheduledAt;
  private long turnBegan;
  private long turnEnded;

  /** Returns whether the next turn has to wait behind other threads. */
  public boolean onScheduled(boolean isFirst) {
    long now = System.nanoTime();
    boolean wasLate = turnBegan - scheduledAt > STREAK_NANOS;
    if (isFirst || (now - turnEnded > STREAK_NANOS && !wasLate)) {
      began = now;
    }
    scheduledAt = now;
    if (!isOverAt(now)) {
      return false;
    }
    began = now;
    return true;
  }

  public void onTurn(long beganNanos, long endedNanos) {
    turnBegan = beganNanos;
    turnEnded = endedNanos;
  }

  public boolean isOver() {
    return isOverAt(turnEnded);
  }

  public boolean isOverAt(long nanos) {
    return nanos - began > STREAK_NANOS;
  }
}
