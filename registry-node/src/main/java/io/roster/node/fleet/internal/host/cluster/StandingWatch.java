package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.side.WorkingSide;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Logs whether this node runs workers, and sends its clients away while it is cut off. Confined to
 * the part, except for {@link #whileOutside}.
 */
public final class StandingWatch {

  private static final Logger LOG = Loggers.of(StandingWatch.class);

  /** A client that reaches only this node reconnects so often, and is refused in between. */
  private static final long SEND_AWAY_NANOS = Duration.ofMillis(500).toNanos();

  private final WorkingSide side;
  private final Membership membership;
  private final ShardLoop loop;
  private volatile Consumer<Set<NodeId>> whileOutside = _ -> {};
  private long sentAwayNanos;
  private boolean isWorking;
  private boolean refusesExclusive;

  public StandingWatch(WorkingSide side, Membership membership, ShardLoop loop) {
    this.side = side;
    this.membership = membership;
    this.loop = loop;
    sentAwayNanos = loop.nowNanos();
  }

  /** {@code listener} gets the working side again and again, while this node is cut off from it. */
  public void whileOutside(Consumer<Set<NodeId>> listener) {
    whileOutside = listener;
  }

  public void tick() {
    Standing now = side.standing();
    if (now == Standing.OUTSIDE && loop.nowNanos() - sentAwayNanos >= SEND_AWAY_NANOS) {
      sentAwayNanos = loop.nowNanos();
      side.redirect(lostMembers()).ifPresent(whileOutside);
    }
    if (isWorking != (now == Standing.WORKING)) {
      isWorking = !isWorking;
      LOG.info("{}: {}", membership.self().id().name(), describe(isWorking, side.nodes()));
    }
    Optional<String> refusal = side.scope(true).cutOff().filter(_ -> isWorking);
    if (refusal.isPresent() && !refusesExclusive) {
      LOG.warn(
          "{}: runs only workers with withMerge or without a state: {}",
          membership.self().id().name(),
          refusal.get());
    }
    refusesExclusive = refusal.isPresent();
  }

  static String describe(boolean isWorking, Set<NodeId> side) {
    return (isWorking ? "runs workers" : "runs no workers")
        + (side.isEmpty() ? "" : "; the working side is " + new TreeSet<>(side));
  }

  private Set<NodeId> lostMembers() {
    return membership.members().stream()
        .filter(member -> member.state() == MemberState.DEAD)
        .map(Member::id)
        .collect(Collectors.toSet());
  }
}
