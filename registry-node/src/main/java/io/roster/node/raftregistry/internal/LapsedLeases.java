package io.roster.node.raftregistry.internal;

import io.roster.core.time.Timers;
import io.roster.node.raftregistry.internal.state.RegistryData.LiveLease;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Hides the names of a lease when this node has lacked the quorum for its time to live. Until then
 * they stay, as they would after a crash of their holder, so a pause or a short outage causes no
 * gap.
 */
final class LapsedLeases {

  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final EngineParts parts;
  private final ShownNames shown;
  private OptionalLong lostNanos = OptionalLong.empty();
  private Timers.Scheduled timer = () -> false;

  LapsedLeases(EngineParts parts, ShownNames shown) {
    this.parts = parts;
    this.shown = shown;
  }

  /** The view is current from the start of this node's tenure until its loss. */
  void setCurrent(boolean isCurrent) {
    if (isCurrent && lostNanos.isPresent()) {
      lostNanos = OptionalLong.empty();
      timer.cancel();
      shown.showLeases();
    } else if (!isCurrent && lostNanos.isEmpty()) {
      lostNanos = OptionalLong.of(parts.thread().nowNanos());
      timer = parts.thread().after(PERIOD, this::reviewAll);
    }
  }

  private void reviewAll() {
    timer = parts.thread().after(PERIOD, this::reviewAll);
    parts.data().leases().forEach(this::review);
  }

  /** Call it also when the view catches up with a lease, before its names arrive. */
  void review(LiveLease lease) {
    if (lostNanos.isPresent()
        && parts.thread().nowNanos() - lostNanos.getAsLong() >= lease.ttlNanos()) {
      shown.hide(lease);
    }
  }
}
