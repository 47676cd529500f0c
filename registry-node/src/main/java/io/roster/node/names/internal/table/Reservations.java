package io.roster.node.names.internal.table;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * What the records of clients' leases say about names. A reservation keeps a name for its lease
 * while no process claims it, as between the failure of the lease's node and its adoption. It has
 * the form of a claim, whose epoch is the token.
 *
 * <p>One thread writes. Any thread may call {@link #of}.
 */
public final class Reservations {
  private static final int RETIRED_MAX = 16_384;

  /** Highest token first. A name has several only if two sides of a split have granted it. */
  private final Map<String, List<Claim>> byName = new ConcurrentHashMap<>();

  /** The former processes of leases. A paused or cut-off node may still announce their claims. */
  private final SequencedSet<Pid> retired = new LinkedHashSet<>();

  private final Set<NodeId> merged = new HashSet<>();
  private final int retiredMax;

  Reservations(ProtocolLimits limits) {
    retiredMax = limits.of(RETIRED_MAX, 2);
  }

  public Optional<Claim> of(String name) {
    List<Claim> all = byName.isEmpty() ? null : byName.get(name);
    return all == null ? Optional.empty() : Optional.of(all.getFirst());
  }

  /** Replaces the reservation of the same grant. */
  public void add(Claim claim) {
    byName.merge(
        claim.name().value(),
        List.of(claim),
        (all, only) ->
            all.size() == 1 && isSameGrant(all.getFirst(), claim)
                ? only
                : Stream.concat(without(all, claim).stream(), Stream.of(claim))
                    .sorted(Comparator.comparingLong(Claim::epoch).reversed())
                    .toList());
  }

  public void remove(Claim claim) {
    byName.computeIfPresent(
        claim.name().value(),
        (_, all) -> {
          List<Claim> rest = without(all, claim);
          return rest.isEmpty() ? null : rest;
        });
  }

  private static List<Claim> without(List<Claim> all, Claim grant) {
    return all.stream().filter(other -> !isSameGrant(other, grant)).toList();
  }

  private static boolean isSameGrant(Claim one, Claim other) {
    return one.epoch() == other.epoch() && one.since() == other.since();
  }

  public void setRetired(Pid process, boolean isRetired) {
    retired.remove(process);
    if (isRetired && retired.add(process) && retired.size() > retiredMax) {
      retired.removeFirst();
    }
  }

  public boolean isRetired(Pid process) {
    return !retired.isEmpty() && retired.contains(process);
  }

  public void setMerged(NodeId peer, boolean isMerged) {
    var _ = isMerged ? merged.add(peer) : merged.remove(peer);
  }

  /** Whether {@code peer} may know that this claim's lease has ended, moved or released it. */
  public boolean mayBeStale(Claim claim, NodeId peer) {
    return byName.containsKey(claim.name().value()) && !merged.contains(peer);
  }
}
