package io.roster.node.log.internal.protocol;

/**
 * Delays a commit for the writers that the last one has answered. Otherwise, writers that wait for
 * each reply split into groups that take turns, and each group pays for its own syncs.
 */
final class GroupCommit {
  private static final long WAIT_NANOS_MAX = 12_000_000L;

  /** A larger group gains little more. */
  private static final int WRITERS_MAX = 64;

  /** Independent writers never form a group. So many misses in a row suspend the delays. */
  private static final int MISSES_MAX = 8;

  private static final int SUSPENDED_COMMITS = 256;

  private int misses;
  private int suspended;
  private int previous;
  private int expected;
  private long startedNanos;
  private long untilNanos;

  void started(int writers, long nowNanos) {
    misses = writers < expected ? misses + 1 : 0;
    suspended = misses >= MISSES_MAX ? SUSPENDED_COMMITS : Math.max(0, suspended - 1);
    startedNanos = nowNanos;
  }

  /**
   * Expects as many writers as the last two commits both had, for three times as long as this one
   * took.
   *
   * @param writers those in the commit and those that wait; zero if a delay would not pay
   */
  void committed(int writers, long nowNanos) {
    expected = suspended > 0 ? 0 : Math.min(Math.min(previous, writers), WRITERS_MAX);
    previous = writers;
    untilNanos = nowNanos + Math.min(3 * (nowNanos - startedNanos), WAIT_NANOS_MAX);
  }

  /** How much longer so many writers wait for the rest. */
  long delayNanos(int writers, long nowNanos) {
    return writers >= expected ? 0 : Math.max(0, untilNanos - nowNanos);
  }
}
