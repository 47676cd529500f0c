package io.roster.node.names.internal.table;

import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps lookups from going back to an earlier owner. The streams of two nodes have no common order,
 * so the claim of a name's former owner can arrive, or still be here, after its successor has
 * ended. Such a claim has a lower epoch than the last one that lookups have shown. It is doubted,
 * and not shown, until its node confirms it.
 *
 * <p>So is a claim that another has replaced. Its node may have missed that in a split, and learns
 * it from the doubt.
 */
public final class FormerOwners {

  private static final int DOUBTED_MAX = 4_096;
  private static final int ID_BYTES = 192;

  /** The last epoch of the names that have most recently lost their owner. */
  private final RecentMap<ProcessName, Long> last;

  /** The latest claims that were replaced, until their node is known to have dropped them. */
  private final RecentMap<RegistrationId, Boolean> replaced;

  private final Map<RegistrationId, Claim> doubted = new LinkedHashMap<>();
  private final ProtocolLimits limits;

  FormerOwners(ProtocolLimits limits) {
    this.limits = limits;
    int fifth = EndedShare.FORMER_OWNERS.bytes() / 5;
    last = new RecentMap<>(limits.of(4 * fifth, 1_024), (name, _) -> EndedShare.bytesOf(name));
    replaced = new RecentMap<>(limits.of(fifth, 1_024), (_, _) -> ID_BYTES);
  }

  /**
   * Call it when lookups stop showing {@code claim}. It may return if its node was out of reach.
   */
  void ended(Claim claim, boolean mayReturn) {
    last.put(claim.name(), mayReturn ? claim.epoch() - 1 : claim.epoch());
  }

  /** Whether {@code claim} is older than what lookups show or have shown. */
  boolean isOlder(Claim claim, Optional<Claim> shown) {
    Long before = last.get(claim.name());
    return (shown.isPresent() && claim.epoch() < shown.get().epoch())
        || (before != null && claim.epoch() <= before);
  }

  /** At least the epoch of the name's last owner, or zero. */
  public long floorOf(ProcessName name) {
    Long before = last.get(name);
    return before == null ? 0 : before + 1;
  }

  public void setReplaced(RegistrationId id, boolean isReplaced) {
    if (isReplaced) {
      replaced.put(id, true);
    } else {
      replaced.remove(id);
    }
  }

  public boolean isReplaced(RegistrationId id) {
    return replaced.get(id) != null;
  }

  /** Returns false at the limit. So many at once are the conflicts of a heal, which are current. */
  boolean doubt(Claim claim) {
    if (doubted.size() >= limits.of(DOUBTED_MAX, 4)) {
      return false;
    }
    doubted.put(claim.id(), claim);
    return true;
  }

  /** Returns whether the registration was doubted. */
  public boolean forget(RegistrationId id) {
    return !doubted.isEmpty() && doubted.remove(id) != null;
  }

  public List<Claim> doubted() {
    return List.copyOf(doubted.values());
  }

  List<Claim> withoutDoubted(List<Claim> claims) {
    return doubted.isEmpty()
        ? claims
        : claims.stream().filter(claim -> !doubted.containsKey(claim.id())).toList();
  }
}
