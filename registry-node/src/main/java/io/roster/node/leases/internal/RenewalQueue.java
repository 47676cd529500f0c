package io.roster.node.leases.internal;

import com.google.common.collect.Iterables;
import io.roster.core.time.Ticker;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Renew;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps a busy node from getting more work the later it is. Holders go on renewing while they get
 * no reply, so the renewals of a lease that arrive during one share the next. They cannot share the
 * running one, because a holder counts from when it has sent its own. Thread-safe.
 */
final class RenewalQueue {
  /** Below this, renewals overlap, which a short lease on a slow network needs. */
  static final int BUSY = 512;

  /** A Java client sends fewer in the time that a renewal can take. */
  static final int WAITING_MAX = 256;

  static final Duration LATE = Duration.ofSeconds(1);

  private final Ticker ticker;
  private final Function<Renew, CompletableFuture<RegistryReply>> leases;

  // Guarded by this. The lease that has waited longest for a reply is first.
  private final SequencedMap<String, OfLease> byLease = new LinkedHashMap<>();
  private int running;

  /** The requests whose renewals share a reply, oldest first. */
  private final Map<Long, Shared> shared = new LinkedHashMap<>();

  private long lastShared;

  private record Shared(int leases, long sinceNanos) {}

  private static final class OfLease {
    final List<CompletableFuture<RegistryReply>> waiting = new ArrayList<>();
    int running;
    long sinceNanos;

    OfLease(long sinceNanos) {
      this.sinceNanos = sinceNanos;
    }
  }

  RenewalQueue(Ticker ticker, Function<Renew, CompletableFuture<RegistryReply>> leases) {
    this.ticker = ticker;
    this.leases = leases;
  }

  synchronized boolean isBusy() {
    return running >= BUSY;
  }

  /** Whether many leases wait too long. A few say nothing about this node. */
  synchronized boolean isBehind() {
    int missing = BUSY;
    for (Shared request : shared.values()) {
      if (missing <= 0 || !isLate(request.sinceNanos)) {
        break;
      }
      missing -= request.leases;
    }
    return missing <= 0
        || (byLease.size() >= missing
            && isLate(byLease.firstEntry().getValue().sinceNanos)
            && isLate(Iterables.get(byLease.values(), missing - 1).sinceNanos));
  }

  private boolean isLate(long sinceNanos) {
    return ticker.nowNanos() - sinceNanos >= LATE.toNanos();
  }

  /** Counts renewals that bypass this queue toward {@link #isBehind}, until their reply. */
  synchronized CompletableFuture<RegistryReply> track(
      int count, CompletableFuture<RegistryReply> reply) {
    long id = ++lastShared;
    shared.put(id, new Shared(count, ticker.nowNanos()));
    return reply.whenComplete((_, _) -> untrack(id));
  }

  private synchronized void untrack(long id) {
    shared.remove(id);
  }

  CompletableFuture<RegistryReply> submit(Renew request) {
    return submit(request, leases);
  }

  /** Calls {@code atOnce} before it returns, unless the renewal has to wait. */
  CompletableFuture<RegistryReply> submit(
      Renew request, Function<Renew, CompletableFuture<RegistryReply>> atOnce) {
    var result = new CompletableFuture<RegistryReply>();
    OfLease lease;
    synchronized (this) {
      lease = byLease.computeIfAbsent(request.lease(), _ -> new OfLease(ticker.nowNanos()));
      if (lease.waiting.size() >= WAITING_MAX) {
        String detail = "the limit of " + WAITING_MAX + " waiting renewals of a lease is reached";
        return CompletableFuture.completedFuture(new Failed(Problem.FULL, detail));
      }
      if (lease.running > 0 && isBusy()) {
        lease.waiting.add(result);
        return result;
      }
      lease.running++;
      running++;
    }
    follow(atOnce.apply(request), request, lease, List.of(result));
    return result;
  }

  private void follow(
      CompletableFuture<RegistryReply> started,
      Renew request,
      OfLease lease,
      List<CompletableFuture<RegistryReply>> results) {
    var _ =
        started.thenAccept(
            reply -> {
              var next = takeNext(request, lease);
              results.forEach(result -> result.complete(reply));
              if (!next.isEmpty()) {
                follow(leases.apply(request), request, lease, next);
              }
            });
  }

  private synchronized List<CompletableFuture<RegistryReply>> takeNext(
      Renew request, OfLease lease) {
    var next = List.copyOf(lease.waiting);
    lease.waiting.clear();
    if (next.isEmpty()) {
      running--;
      lease.running--;
    }
    byLease.remove(request.lease());
    if (lease.running > 0) {
      lease.sinceNanos = ticker.nowNanos();
      byLease.put(request.lease(), lease);
    }
    return next;
  }
}
