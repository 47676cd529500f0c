package io.roster.node.fleet.internal;

import com.google.common.collect.Sets;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.shard.Standing;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts the idle ids of this node shortly before they have something to do. Each worker then keeps
 * its own time. Confined to the part.
 *
 * <p>A scan reads one page after the workers of the last one have answered, so overdue timers fire
 * as fast as the store takes their writes, oldest first.
 */
final class Alarms {

  /** Enough to start some ten thousand workers before their timers are due. */
  static final long AHEAD_MILLIS = 3_000;

  private static final long SCAN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int PAGE = 1_000;

  /** A running worker whose timer is so late has not noticed that the clock was set. */
  private static final long LATE_MILLIS = 2_000;

  private final ShardHost host;
  private Timers.Scheduled next = () -> false;
  private long nextMillis;
  private long scanNanos;
  private boolean isScanning;
  private boolean isUrgent = true;

  Alarms(ShardHost host) {
    this.host = host;
  }

  void tick() {
    if (isScanning || (!isUrgent && host.nowNanos() - scanNanos < SCAN_NANOS)) {
      return;
    }
    if (host.node.side.standing() == Standing.WORKING
        && host.outage().isEmpty()
        && host.freeze.refusal().isEmpty()
        && host.upgrading().isEmpty()) {
      isUrgent = false;
      scanNanos = host.nowNanos();
      Set<String> types =
          Set.copyOf(Sets.filter(host.runtime.runnableTypes(), it -> host.type(it).isPerId()));
      if (!types.isEmpty()) {
        isScanning = true;
        scan(types, Due.START);
      }
    }
  }

  private void scan(Set<String> types, Due after) {
    long until = host.runtime.ports.clock().millis() + AHEAD_MILLIS;
    var _ =
        host.store
            .search(store -> store.due(types, after, until, PAGE))
            .thenAccept(page -> onPage(types, page, until))
            .exceptionally(
                _ -> {
                  isScanning = false;
                  return null;
                });
  }

  private void onPage(Set<String> types, List<Due> page, long until) {
    var own = new ArrayList<Parcels.Address>();
    for (Due row : page) {
      Parcels.Address id = host.office.addressOfId(new ProcessName(row.name()));
      if (row.millis() > until) {
        expect(row.millis());
      } else if (isOwn(id.shard()) && (isLate(row, until) || !runs(id))) {
        own.add(id);
      }
    }
    boolean hasMore = page.size() == PAGE && page.getLast().millis() <= until;
    host.office.poke(own, hasMore ? () -> scan(types, page.getLast()) : () -> isScanning = false);
  }

  private boolean isOwn(ShardId shard) {
    return host.node
        .placement
        .place(shard.name(), shard)
        .equals(Optional.of(host.runtime.system.node()));
  }

  private static boolean isLate(Due row, long until) {
    return row.millis() != Mail.AT_ONCE && row.millis() < until - AHEAD_MILLIS - LATE_MILLIS;
  }

  private boolean runs(Parcels.Address id) {
    return host.node.find(id.shard()).flatMap(shard -> shard.find(id.worker())).isPresent();
  }

  /** A scan at the right time does not depend on the interval, also if the clock jumps there. */
  private void expect(long dueMillis) {
    if (dueMillis != nextMillis) {
      nextMillis = dueMillis;
      var _ = next.cancel();
      long delay = dueMillis - AHEAD_MILLIS - host.runtime.ports.clock().millis();
      next = host.runtime.system.timers().after(Duration.ofMillis(Math.max(0, delay)), this::ring);
    }
  }

  private void ring() {
    host.execute(
        () -> {
          nextMillis = 0;
          isUrgent = true;
        });
  }
}
