package io.roster.node.hazelcast.internal;

import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Decides how to align Hazelcast's member list with gossip's.
 *
 * <p>The lists can differ for good: a frozen cluster does not merge, and a dead member may never be
 * removed. After the bound, each minority restarts its members. One with the first node waits twice
 * as long, so that a part is always left to join. A majority never restarts for missing members, or
 * one closed port would restart all members repeatedly. If Hazelcast keeps a dead member, the
 * oldest live one restarts first, because the others copy its list.
 *
 * @param bound how long the views may differ before a member restarts
 */
public record ViewRepair(Duration bound, Optional<Difference> differing) {

  /**
   * After a split, a member may merge before gossip reports its return. Deaths do not wait for this
   * time, because {@link Failover} reports them.
   */
  private static final long RETURN_NANOS = Duration.ofSeconds(1).toNanos();

  /** The timeout starts when the difference begins, and again after each restart. */
  public record Difference(long sinceNanos, long timeoutStartNanos) {}

  public sealed interface Action {}

  public record Wait() implements Action {}

  /** Reports these nodes to Hazelcast as dead. */
  public record Suspect(NavigableSet<String> nodes) implements Action {}

  /** Restarts the local Hazelcast member. */
  public record Rebuild() implements Action {}

  public record Step(ViewRepair next, Action action) {}

  public static ViewRepair within(Duration bound) {
    return new ViewRepair(bound, Optional.empty());
  }

  public Step compare(Views views, long nowNanos) {
    if (views.agree()) {
      return new Step(within(bound), new Wait());
    }
    var current = differing.orElse(new Difference(nowNanos, nowNanos));
    long waited = nowNanos - current.timeoutStartNanos();
    if (isDue(views.turn(), waited)) {
      return new Step(differing(current.sinceNanos(), nowNanos), new Rebuild());
    }
    var suspects = new TreeSet<String>();
    if (waited >= RETURN_NANOS) {
      suspects.addAll(views.gone());
    }
    // A new node may join Hazelcast before gossip reports it.
    if (waited >= bound.toNanos() / 2) {
      suspects.addAll(views.strangers());
    }
    return new Step(
        differing(current.sinceNanos(), current.timeoutStartNanos()),
        suspects.isEmpty() ? new Wait() : new Suspect(suspects));
  }

  /** Restarts the timeout, because the member has stopped or cannot join. */
  public ViewRepair ended(long nowNanos) {
    return differing(differing.map(Difference::sinceNanos).orElse(nowNanos), nowNanos);
  }

  /** How long the views have differed; zero if they agree. */
  public Duration lasting(long nowNanos) {
    return differing
        .map(current -> Duration.ofNanos(nowNanos - current.sinceNanos()))
        .orElse(Duration.ZERO);
  }

  private boolean isDue(Views.Turn turn, long waitedNanos) {
    return switch (turn) {
      case NEVER -> false;
      case FIRST -> waitedNanos >= bound.toNanos();
      case SECOND -> waitedNanos >= 2 * bound.toNanos();
    };
  }

  private ViewRepair differing(long sinceNanos, long timeoutStartNanos) {
    return new ViewRepair(bound, Optional.of(new Difference(sinceNanos, timeoutStartNanos)));
  }
}
