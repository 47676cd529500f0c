package io.roster.node.names.internal.table;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.names.claim.Claim;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

  /** Its rows hold the reservations, which mostly repeat their claims. */
  private final ClaimTable table;

  /** It needs no limit, because it has only the processes that records and ends list. */
  private final Set<Pid> retired = new HashSet<>();

  /** The names that retired processes still claim. */
  private final SetMultimap<Pid, String> lingering = HashMultimap.create();

  private final Set<NodeId> merged = new HashSet<>();

  Reservations(ClaimTable table) {
    this.table = table;
  }

  public Optional<Claim> of(String name) {
    ClaimRow row = table.row(name);
    List<Claim> all = row == null ? List.of() : row.reservations();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.getFirst());
  }

  /** Whether a lease still has this grant. */
  public boolean has(Claim grant) {
    ClaimRow row = table.row(grant.name().value());
    return row != null && row.reservations().stream().anyMatch(it -> isSameGrant(it, grant));
  }

  /** Replaces the reservation of the same grant. */
  public void add(Claim claim) {
    replace(claim, List.of(claim));
  }

  public void remove(Claim claim) {
    replace(claim, List.of());
  }

  private void replace(Claim grant, List<Claim> added) {
    String name = grant.name().value();
    ClaimRow row = table.row(name);
    if (row == null) {
      table.set(name, null, ClaimRow.of(List.of(), Optional.empty(), added));
      return;
    }
    var all = new ArrayList<>(row.reservations());
    all.removeIf(other -> isSameGrant(other, grant));
    all.addAll(added);
    all.sort(Comparator.comparingLong(Claim::epoch).reversed());
    table.set(name, row, ClaimRow.of(row.claims(), row.winner(), List.copyOf(all)));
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

  public boolean isMerged(NodeId peer) {
    return merged.contains(peer);
  }

  /** Whether {@code peer} may know that this claim's lease has ended, moved or released it. */
  public boolean mayBeStale(Claim claim, NodeId peer) {
    return of(claim.name().value()).isPresent() && !merged.contains(peer);
  }
}
