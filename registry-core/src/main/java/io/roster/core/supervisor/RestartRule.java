package io.roster.core.supervisor;

import io.roster.core.signal.ExitReason;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/** Decides what happens when a child exits by itself. */
final class RestartRule {

  private RestartRule() {}

  enum Verdict {
    RESTART,
    /** Waits for the name that it lost. Does not count as a restart. */
    STANDS_BY,
    /** Is restarted when its node has the quorum again. Does not count as a restart. */
    AWAITS_QUORUM,
    /** Keeps its specification. */
    STAYS_DOWN,
    /** Its specification is removed. */
    FORGOTTEN
  }

  record Decision(Verdict verdict, boolean endsSupervisor) {}

  static Decision decision(
      SupervisorConfig config, ChildPolicy policy, ExitReason reason, boolean significantLeft) {
    Verdict verdict = verdict(policy, reason);
    return switch (verdict) {
      case RESTART, STANDS_BY, AWAITS_QUORUM -> new Decision(verdict, false);
      case STAYS_DOWN, FORGOTTEN ->
          new Decision(
              config.forgets(policy) ? Verdict.FORGOTTEN : verdict,
              config.autoShutdown().isDue(policy, significantLeft));
    };
  }

  private static Verdict verdict(ChildPolicy policy, ExitReason reason) {
    return switch (policy.restart()) {
      case TEMPORARY -> Verdict.FORGOTTEN;
      case TRANSIENT -> reason.isExpected() ? Verdict.STAYS_DOWN : unexpected(policy, reason);
      case PERMANENT -> unexpected(policy, reason);
    };
  }

  private static Verdict unexpected(ChildPolicy policy, ExitReason reason) {
    if (!reason.isRelinquished()) {
      return Verdict.RESTART;
    }
    if (policy.standsBy() && hasLostName(reason)) {
      return Verdict.STANDS_BY;
    }
    return reason instanceof ExitReason.QuorumLost ? Verdict.AWAITS_QUORUM : Verdict.STAYS_DOWN;
  }

  /** Whether the child stays down only because it does not stand by. */
  static boolean needsStandby(ChildPolicy policy, ExitReason reason) {
    return hasLostName(reason) && verdict(policy, reason) == Verdict.STAYS_DOWN;
  }

  static boolean hasLostName(ExitReason reason) {
    return reason instanceof ExitReason.NameConflict || reason instanceof ExitReason.QuorumLost;
  }

  /**
   * The steps of a group restart. If a start fails, later children stay down until the next
   * attempt.
   *
   * @param stopped the group in reverse start order
   * @param forgotten temporary siblings, which are removed
   * @param started the others in start order
   * @see <a href="https://www.erlang.org/doc/apps/stdlib/supervisor.html#t:strategy/0">strategy</a>
   */
  record Plan<T>(List<T> stopped, List<T> forgotten, List<T> started) {

    static <T> Plan<T> of(
        RestartStrategy strategy, List<T> inOrder, T failed, Predicate<T> isTemporary) {
      List<T> group = strategy.group(inOrder, failed);
      Predicate<T> isRemoved = each -> !each.equals(failed) && isTemporary.test(each);
      return new Plan<>(
          group.reversed(),
          group.stream().filter(isRemoved).toList(),
          group.stream().filter(isRemoved.negate()).toList());
    }
  }

  /** The times of the restarts within the limit's window. */
  static final class History {
    private final ArrayDeque<Long> nanos = new ArrayDeque<>(0);

    /** Records a restart. Returns false if it exceeds the limit. */
    boolean add(long now, RestartLimit limit) {
      while (!nanos.isEmpty() && now - nanos.getFirst() > limit.window().toNanos()) {
        nanos.removeFirst();
      }
      nanos.addLast(now);
      return nanos.size() <= limit.restarts();
    }

    void remove(long atNanos) {
      nanos.removeLastOccurrence(atNanos);
    }
  }
}
