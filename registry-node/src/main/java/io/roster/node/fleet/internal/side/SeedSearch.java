package io.roster.node.fleet.internal.side;

import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import java.time.Duration;

/** A node with seeds looks for other nodes for a while, before it assumes that it is the first. */
public record SeedSearch(boolean hasSeeds, long startNanos) {

  private static final long ALONE_NANOS = Duration.ofSeconds(3).toNanos();

  /** Whether no seed has replied, and one still may. */
  public boolean isWaiting(Membership membership, long nowNanos) {
    return hasSeeds
        && nowNanos - startNanos < ALONE_NANOS
        && membership.members().stream().filter(Member::isUp).count() < 2;
  }
}
