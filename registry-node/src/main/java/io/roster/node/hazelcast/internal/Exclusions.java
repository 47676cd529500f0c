package io.roster.node.hazelcast.internal;

import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;

/**
 * Notices that Hazelcast has excluded two or more nodes that are still up. They may have held both
 * copies of a name, and its owner can announce the name only once its links are relayed.
 * Thread-safe.
 */
public final class Exclusions {

  /**
   * Hazelcast excludes a silent member after three seconds at the earliest; links are relayed after
   * eight at the latest.
   */
  public static final Duration WAIT = Duration.ofSeconds(6);

  private final Ticker ticker;
  private Set<String> before = Set.of();
  private volatile long untilNanos;

  public Exclusions(Ticker ticker) {
    this.ticker = ticker;
    this.untilNanos = ticker.nowNanos();
  }

  /**
   * Records a change of either view.
   *
   * @param members the nodes in this part of Hazelcast
   * @param missing the nodes that gossip sees and this part lacks
   */
  public synchronized void update(Set<String> members, Set<String> missing) {
    if (missing.size() < 2) {
      untilNanos = ticker.nowNanos();
    } else if (!Collections.disjoint(before, missing)) {
      untilNanos = ticker.nowNanos() + WAIT.toNanos();
    }
    before = members;
  }

  /** Whether a name that looks free may have an owner. */
  public boolean areRecent() {
    return ticker.nowNanos() - untilNanos < 0;
  }
}
