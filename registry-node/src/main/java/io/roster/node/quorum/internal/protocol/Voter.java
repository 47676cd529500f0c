package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** The leases that this node has granted. */
final class Voter {
  private static final long EXPIRY_NANOS = TenureTiming.EXPIRY.toNanos();

  /** An earlier run of this node may have granted leases, which it cannot list. */
  private long silentUntilNanos;

  private final Map<NodeId, Long> expiryNanos = new LinkedHashMap<>();
  private Set<NodeId> holders = Set.of();
  private boolean hasForgotten;

  /** The last nodes that have left. A list that is still under way may carry their leases. */
  private final Queue<NodeId> left = EvictingQueue.create(64);

  Voter(long nowNanos) {
    silentUntilNanos = nowNanos + EXPIRY_NANOS;
  }

  void endSilence(long nowNanos) {
    silentUntilNanos = Math.min(silentUntilNanos, nowNanos);
  }

  void beSilentUntil(long nanos) {
    silentUntilNanos = Math.max(silentUntilNanos, nanos);
  }

  void setForgotten(boolean hasForgotten) {
    this.hasForgotten = hasForgotten;
  }

  /** How long each lease still runs. */
  Map<NodeId, Long> leaseNanos(long nowNanos) {
    var running = Maps.filterValues(expiryNanos, expiry -> expiry > nowNanos);
    return ImmutableMap.copyOf(Maps.transformValues(running, expiry -> expiry - nowNanos));
  }

  /** Counts leases that other nodes have granted as running. */
  void inherit(Map<NodeId, Long> leaseNanos, long nowNanos) {
    Maps.filterKeys(leaseNanos, node -> !left.contains(node))
        .forEach((node, nanos) -> expiryNanos.merge(node, nowNanos + nanos, Math::max));
    holders = ImmutableSet.copyOf(expiryNanos.keySet());
  }

  boolean isSilent(long nowNanos) {
    return nowNanos < silentUntilNanos;
  }

  /** Grants a lease, or does nothing shortly after a start. */
  Optional<QuorumMessage.Grant> grant(NodeId to, QuorumMessage.Renew request, long nowNanos) {
    if (isSilent(nowNanos)) {
      return Optional.empty();
    }
    long extraNanos = request.extensions() * TenureTiming.EXTENSION.toNanos();
    boolean isNew = expiryNanos.put(to, nowNanos + EXPIRY_NANOS + extraNanos) == null;
    if (expiryNanos.values().removeIf(expiry -> expiry <= nowNanos) || isNew) {
      holders = ImmutableSet.copyOf(expiryNanos.keySet());
    }
    return Optional.of(new QuorumMessage.Grant(request.round(), holders, hasForgotten));
  }

  void forget(NodeId node) {
    left.add(node);
    expiryNanos.remove(node);
    holders = ImmutableSet.copyOf(expiryNanos.keySet());
  }
}
