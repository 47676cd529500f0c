package io.roster.node.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.cache.CacheBuilder;
import io.roster.core.process.ProcessSystem;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Elsewhere;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Adopt;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.node.names.GlobalNames;
import io.roster.node.quorum.internal.Leases;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The leases that run on this node. Thread-safe and non-blocking. */
final class LocalLeases {
  static final Failed LEAVING = new Failed(Problem.UNAVAILABLE, "the node is leaving");
  private static final int LEASES_MAX = 65_536;
  private static final int LEASE_BYTES = 2048;
  private static final int ENDS_REMEMBERED = 4096;

  private final ProcessSystem system;
  private final GlobalNames names;
  private final Allowance room;
  private final Allowance forNames;
  private final Map<String, HostedLease> leases = new ConcurrentHashMap<>();
  private final Map<String, RegistryReply> ends =
      CacheBuilder.newBuilder().maximumSize(ENDS_REMEMBERED).<String, RegistryReply>build().asMap();

  /** Guarded by this. */
  private boolean isLeaving;

  LocalLeases(ProcessSystem system, GlobalNames names) {
    this.system = system;
    this.names = names;
    room = new Allowance(system, LEASES_MAX, "leases of a node");
    forNames = new Allowance(system, LeaseNames.NAMES_MAX, "names and locks of a lease");
  }

  synchronized RegistryReply open(String id, Duration ttl, long remainingNanos) {
    if (isLeaving || !Leases.of(system).isHeld()) {
      return isLeaving ? LEAVING : HostedLease.NO_QUORUM;
    }
    Optional<Failed> refusal = room.take(LEASE_BYTES);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    HostedLease lease;
    try {
      lease = new HostedLease(system, names, id, ttl, forNames.another());
    } catch (IllegalStateException e) {
      room.giveBack(LEASE_BYTES);
      return new Failed(Problem.FULL, String.valueOf(e.getMessage()));
    }
    lease.start(remainingNanos);
    leases.put(id, lease);
    var _ =
        lease.gone.thenAccept(
            reply -> {
              room.giveBack(LEASE_BYTES);
              // A lease that has moved stays as a pointer until this node stops.
              if (!(reply instanceof Elsewhere(var node) && node.isPresent())) {
                ends.put(id, reply);
                leases.remove(id);
              }
            });
    return new Opened(id, lease.pid);
  }

  CompletableFuture<RegistryReply> submit(OfLease request) {
    return request instanceof Adopt offer ? adopt(offer) : deliver(request);
  }

  /** Synchronized, so that a leave of this node cannot offer the lease without its names. */
  private synchronized CompletableFuture<RegistryReply> adopt(Adopt offer) {
    RegistryReply reply =
        open(offer.lease(), Duration.ofMillis(offer.ttlMillis()), offer.remainingNanos());
    return reply instanceof Opened ? deliver(offer) : completedFuture(reply);
  }

  private CompletableFuture<RegistryReply> deliver(OfLease request) {
    HostedLease lease = leases.get(request.lease());
    return lease != null
        ? lease.submit(request)
        : completedFuture(ends.getOrDefault(request.lease(), new Elsewhere(Optional.empty())));
  }

  /** Refuses further leases. Only the first call returns the present ones. */
  synchronized List<HostedLease> leave() {
    List<HostedLease> present = isLeaving ? List.of() : List.copyOf(leases.values());
    isLeaving = true;
    return present;
  }
}
