package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.ImmutableSet;
import io.roster.core.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The leases that this node has granted. */
final class Voter {
  private static final long EXPIRY_NANOS = TenureTiming.EXPIRY.toNanos();

  /** An earlier run of this node may have granted leases, which it cannot list. */
  private long silentUntilNanos;

  private final Map<NodeId, Long> expiryNanos = new LinkedHashMap<>();
  private Set<NodeId> holders = Set.of();

  Voter(long nowNanos) {
    silentUntilNanos = nowNanos + EXPIRY_NANOS;
  }

  void endSilence(long nowNanos) {
    silentUntilNanos = Math.min(silentUntilNanos, nowNanos);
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
    return Optional.of(new QuorumMessage.Grant(request.round(), holders));
  }

  void forget(NodeId node) {
    expiryNanos.remove(node);
    holders = ImmutableSet.copyOf(expiryNanos.keySet());
  }
}
