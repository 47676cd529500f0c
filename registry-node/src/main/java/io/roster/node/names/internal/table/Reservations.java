package io.roster.node.names.internal.table;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.names.claim.Claim;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the records of clients' leases say about names. A reservation keeps a name for its lease
 * while no process claims it, as between the failure of the lease's node and its adoption. It has
 * the form of a claim, whose epoch is the token.
 *
 * <p>One thread writes. Any thread may call {@link #of}.
 */
public final class Reservations {
  /** What a process is to its lease. */
  public enum Standing {
    HOST,
    /** Its claims do not count. A paused or cut-off node may still announce them. */
    RETIRED,
    /** No record or end lists it any longer. It stays retired while it has a claim here. */
    FORGOTTEN
  }

  /** Highest token first. A name has several only if two sides of a split have granted it. */
  private final Map<String, List<Claim>> byName = new ConcurrentHashMap<>();

  /** It needs no limit, because it has only the processes that records and ends list. */
  private final Set<Pid> retired = new HashSet<>();

  /** The names that retired processes still claim. */
  private final SetMultimap<Pid, String> lingering = HashMultimap.create();

  private final Set<NodeId> merged = new HashSet<>();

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

  public void set(Pid process, Standing standing) {
    var _ = standing == Standing.RETIRED ? retired.add(process) : retired.remove(process);
    if (standing == Standing.HOST) {
      lingering.removeAll(process);
    }
  }

  public boolean isRetired(Pid process) {
    return retired.contains(process) || lingering.containsKey(process);
  }

  /** Call it whenever a row is written. */
  void claimsChanged(@Nullable ClaimRow before, List<Claim> claims) {
    for (Claim claim : claims) {
      if (isRetired(claim.owner())) {
        lingering.put(claim.owner(), claim.name().value());
      }
    }
    if (before != null && !lingering.isEmpty()) {
      for (Claim claim : before.claims()) {
        if (claims.stream().noneMatch(it -> it.owner().equals(claim.owner()))) {
          lingering.remove(claim.owner(), before.name());
        }
      }
    }
  }

  public void setMerged(NodeId peer, boolean isMerged) {
    var _ = isMerged ? merged.add(peer) : merged.remove(peer);
  }

  /** Whether {@code peer} may know that this claim's lease has ended, moved or released it. */
  public boolean mayBeStale(Claim claim, NodeId peer) {
    return byName.containsKey(claim.name().value()) && !merged.contains(peer);
  }
}
