package io.roster.testkit.drill.internal.fleet;

import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a service, which is replaced from time to time. Each holder has a lease with a
 * name of its own and the seat's lock, and another client watches it. Thread-safe.
 */
final class FleetSeat {
  /** That of an announcement. */
  static final Duration TTL = Duration.ofSeconds(15);

  enum Problem {
    LEASE_LOST,
    FAILED_REQUEST,
    STALE_TOKEN,
    FALSE_ABSENCE
  }

  private final String prefix;
  private final BiConsumer<Problem, String> report;
  private volatile @Nullable Holder holder;
  private int holders;
  private long token;

  FleetSeat(int number, BiConsumer<Problem, String> report) {
    this.prefix = "fleet/" + number + "/";
    this.report = report;
  }

  synchronized void replace(ClusterRegistry own, ClusterRegistry observer) {
    vacate();
    try {
      var next = new Holder(prefix + holders++, own.lease(TTL));
      holder = next;
      var _ = next.lease.ended().thenAccept(next::onEnded);
      next.watch = observer.watch(prefix, next);
      // If its release was lost, the last holder keeps the lock for its time to live.
      var locked = next.lease.lock(prefix + "lock", TTL.multipliedBy(4));
      if (locked.isEmpty() || !next.lease.register(next.name, Map.of("address", "10.0.0.7:80"))) {
        report.accept(Problem.FAILED_REQUEST, next.name + ": its lock or name is taken");
      } else if (locked.getAsLong() <= token) {
        report.accept(
            Problem.STALE_TOKEN, next.name + ": " + locked.getAsLong() + " after " + token);
      }
      token = locked.orElse(token);
      next.isRegistered = true;
    } catch (IllegalStateException e) {
      report.accept(Problem.FAILED_REQUEST, prefix + ": " + e.getMessage());
    }
  }

  /** Waits for a replacement that is under way. */
  synchronized boolean isVacant() {
    Holder now = holder;
    return now == null || !now.lease.isAlive();
  }

  private void vacate() {
    Holder last = holder;
    if (last == null) {
      return;
    }
    if (!last.lease.isAlive()) {
      last.onEnded(last.lease.ended().join());
    }
    holder = null;
    if (last.watch != null) {
      last.watch.close();
    }
    last.lease.close();
  }

  /** Whether a renewal that was sent after that time is confirmed, or none can be any more. */
  boolean isSettledSince(long nanos) {
    Holder now = holder;
    return now == null
        || !now.lease.isAlive()
        || System.nanoTime() - TTL.minus(now.lease.remaining()).toNanos() - nanos > 0;
  }

  Duration remaining() {
    Holder now = holder;
    Duration left = now == null ? TTL : now.lease.remaining();
    return left.isZero() ? TTL : left; // an end is counted elsewhere
  }

  boolean isWatchRight() {
    Holder now = holder;
    return now == null || now.seen.equals(now.lease.isAlive() ? Set.of(now.name) : Set.of());
  }

  private final class Holder implements NameWatch.Listener {
    private final String name;
    private final Lease lease;
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private @Nullable NameWatch watch;

    /** Until then, a failover may take back an attempt that a watch has seen. */
    private volatile boolean isRegistered;

    Holder(String name, Lease lease) {
      this.name = name;
      this.lease = lease;
    }

    void onEnded(String reason) {
      if (equals(holder)) {
        report.accept(Problem.LEASE_LOST, name + ": " + reason);
      }
    }

    @Override
    public void onSnapshot(List<NameEntry> entries) {
      var names = entries.stream().map(NameEntry::name).toList();
      seen.stream().filter(it -> !names.contains(it)).toList().forEach(this::onUnregistered);
      seen.addAll(names);
    }

    @Override
    public void onRegistered(NameEntry entry) {
      seen.add(entry.name());
    }

    @Override
    public void onUnregistered(String gone) {
      seen.remove(gone);
      if (gone.equals(name) && isRegistered && equals(holder) && lease.isAlive()) {
        report.accept(Problem.FALSE_ABSENCE, name);
      }
    }
  }
}
