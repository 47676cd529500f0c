package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.machine.Machine;
import io.roster.net.membership.Member;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.internal.swim.Swim;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Wraps a {@link Swim} and copies its state for other threads after each step, before the effects
 * run. Copies only changed entries, so a concurrent reader may see a mix of old and new ones.
 */
final class PublishedView implements Machine<GossipInput, GossipEffect> {
  /** A timer that is this late means that the process was paused. */
  private static final long LATE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Swim swim;
  private final NavigableMap<NodeName, Member> rows = new ConcurrentSkipListMap<>();
  private final Set<NodeName> changed = new HashSet<>();
  private volatile Member self;
  private volatile boolean isInContact = true;
  private volatile long wakeNanos = NEVER;

  PublishedView(Swim swim) {
    this.swim = swim;
    this.self = swim.self();
    swim.members().forEach(member -> rows.put(member.id().name(), member));
    swim.watch(changed::add);
  }

  @Override
  public List<GossipEffect> handle(GossipInput input, long nowNanos) {
    try {
      return swim.handle(input, nowNanos);
    } finally {
      publish();
    }
  }

  @Override
  public List<GossipEffect> tick(long nowNanos) {
    try {
      return swim.tick(nowNanos);
    } finally {
      publish();
    }
  }

  @Override
  public long wakeNanos() {
    return wakeNanos;
  }

  private void publish() {
    for (NodeName name : changed) {
      swim.member(name).ifPresentOrElse(row -> rows.put(name, row), () -> rows.remove(name));
    }
    changed.clear();
    self = swim.self();
    isInContact = swim.isInContact();
    wakeNanos = swim.wakeNanos(); // last: a reader that sees it must also see the lost contact
  }

  Member self() {
    return self;
  }

  List<Member> members() {
    return List.copyOf(rows.values());
  }

  Optional<Member> member(NodeName name) {
    return Optional.ofNullable(rows.get(name));
  }

  /** Also checks the timer, because a caller may resume from a pause before the gossip thread. */
  boolean isInContact() {
    long due = wakeNanos;
    return isInContact && PauseDetector.lateness(due, System.nanoTime()) < LATE_NANOS;
  }
}
