package io.roster.node.fleet.internal.side;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Lets a new node join its side once the other members have named their stores, because it may
 * belong to a cluster with another store. Not thread-safe.
 */
public final class SideAdmission {

  private static final long WAIT_NANOS_MIN = Duration.ofMillis(300).toNanos();
  private static final long WAIT_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  private final WorkingSide side;
  private final Membership membership;
  private final SeedSearch seeds;
  private final Predicate<NodeId> hasNamedStore;
  private boolean isAdmitted;

  public SideAdmission(
      WorkingSide side, Membership membership, SeedSearch seeds, Predicate<NodeId> hasNamedStore) {
    this.side = side;
    this.membership = membership;
    this.seeds = seeds;
    this.hasNamedStore = hasNamedStore;
  }

  public void tick(long nowNanos) {
    if (!isAdmitted && isDue(nowNanos)) {
      isAdmitted = true;
      side.admit();
    }
  }

  private boolean isDue(long nowNanos) {
    long age = nowNanos - seeds.startNanos();
    return age >= WAIT_NANOS_MAX
        || (age >= WAIT_NANOS_MIN && !seeds.isWaiting(membership, nowNanos) && hasHeardAll());
  }

  private boolean hasHeardAll() {
    NodeId self = membership.self().id();
    return membership.members().stream()
        .filter(Member::isUp)
        .map(Member::id)
        .allMatch(id -> id.equals(self) || hasNamedStore.test(id));
  }
}
