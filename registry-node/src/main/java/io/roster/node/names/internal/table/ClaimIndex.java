package io.roster.node.names.internal.table;

import com.google.common.collect.Streams;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Indexes the claims of all nodes by name and picks the winner. A name has several claims only
 * during a transfer and after a heal.
 */
public final class ClaimIndex {

  private static final Logger LOG = Loggers.of(ClaimIndex.class);

  /** For locks: a fenced resource would refuse the holder of a lower epoch. */
  private static final Comparator<Claim> HIGHER_TOKEN_FIRST =
      Comparator.comparingLong(Claim::epoch).reversed().thenComparing(Claim::id);

  /** How many results of the resolver are checked for determinism. */
  private static final int CHECKS_MAX = 100;

  /** Calls per check: enough to detect a random resolver in the first conflict. */
  private static final int REPEATS = 15;

  private static final long REPLACED_NANOS = 2_000_000_000L;

  /** Told after each change of a row. */
  public interface Listener {
    /** {@code hasRivals} is false if the name has not had a conflict or a replaced claim. */
    void changed(ProcessName name, Optional<Claim> before, Optional<Claim> now, boolean hasRivals);
  }

  public final ClaimTable table;
  public final FormerOwners former;

  /** Nodes that are gone, but still have claims in the table. */
  private final Set<NodeId> departed = new HashSet<>();

  private final Listener listener;

  /**
   * Recently replaced claims. They stay hidden even if the successor ends before their node has
   * dropped them. Entries expire, because that node is the source of truth.
   */
  private final Map<RegistrationId, Replaced> replaced = new LinkedHashMap<>();

  private final Resolver resolver;
  private boolean faultReported;
  private boolean nondeterministic;
  private int checks;

  private record Replaced(ProcessName name, long untilNanos) {}

  public ClaimIndex(ClaimTable table, Resolver resolver, Listener listener) {
    this.table = table;
    former = new FormerOwners(table.limits);
    this.listener = listener;
    this.resolver = resolver;
  }

  public List<Claim> of(ProcessName name) {
    return live(table.row(name.value()));
  }

  private List<Claim> live(@Nullable ClaimRow row) {
    if (row == null) {
      return List.of();
    }
    return departed.isEmpty()
        ? row.claims()
        : row.claims().stream().filter(claim -> !isDeparted(claim.owner().node())).toList();
  }

  public Optional<Claim> of(ProcessName name, NodeId node) {
    return table.claimOf(name.value(), node);
  }

  public Optional<Claim> winner(ProcessName name) {
    return winner(of(name));
  }

  /** Ignores claims that were replaced or fenced, and reservations. */
  public Optional<Claim> winner(List<Claim> claims) {
    var candidates = candidates(claims);
    return switch (candidates.size()) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(candidates.getFirst());
      default -> resolve(candidates);
    };
  }

  /** Picks the winner without the user's resolver. */
  public Optional<Claim> defaultWinner(List<Claim> claims) {
    boolean isLock = !claims.isEmpty() && Claim.isLock(claims.getFirst().name());
    return candidates(claims).stream().min(isLock ? HIGHER_TOKEN_FIRST : Claim.OLDER_FIRST);
  }

  /** Whether neither a lock's token nor a user's resolver decides about the name. */
  public boolean isByAge(ProcessName name) {
    return !Claim.isLock(name) && resolver.equals(Resolver.KEEP_OLDER);
  }

  /** The rival claims to each name that has several. Reads the whole table. */
  public Stream<List<Claim>> conflicts() {
    return Streams.stream(table.rows())
        .filter(ClaimRow::mayHaveRivals)
        .map(row -> candidates(live(row)))
        .filter(rivals -> rivals.size() > 1);
  }

  /** Whether the claims conflict and the resolver rejects both. */
  public boolean bothLose(Claim one, Claim other) {
    var both = List.of(one, other);
    return candidates(both).size() == 2 && resolve(both).isEmpty();
  }

  /**
   * Calls the user's resolver. Every node uses the same order of claims and the same fallback;
   * otherwise each owner could keep the name.
   */
  private Optional<Claim> resolve(List<Claim> candidates) {
    if (Claim.isLock(candidates.getFirst().name())) {
      return defaultWinner(candidates);
    }
    if (isByAge(candidates.getFirst().name())) {
      return Optional.of(Collections.min(candidates, Claim.OLDER_FIRST));
    }
    var claims = candidates.stream().sorted(Claim.OLDER_FIRST).toList();
    try {
      var winner = resolver.winner(claims);
      if (winner == null || !winner.stream().allMatch(claims::contains)) {
        reportFault("expected one of " + claims + " or nothing, got: " + winner, null);
      } else if (isNondeterministic(claims, winner)) {
        reportFault("it returns different results for the same claims", null);
      } else {
        return winner;
      }
    } catch (Throwable thrown) { // user code may also throw an Error
      reportFault("it threw", thrown);
    }
    return Resolver.KEEP_OLDER.winner(claims);
  }

  /** Checks only the first conflicts, because a heal can cause a million. */
  private boolean isNondeterministic(List<Claim> claims, Optional<Claim> winner) {
    if (!nondeterministic && checks < CHECKS_MAX) {
      checks++;
      nondeterministic =
          IntStream.range(0, REPEATS).anyMatch(_ -> !winner.equals(resolver.winner(claims)));
    }
    return nondeterministic;
  }

  private void reportFault(String fault, @Nullable Throwable thrown) {
    if (!faultReported) {
      faultReported = true;
      LOG.error(
          "the name conflict resolver failed: {}. Whenever it fails, the older registration"
              + " keeps the name. This is logged once",
          fault,
          thrown);
    }
  }

  public boolean isReplaced(Claim claim) {
    return replaced.containsKey(claim.id()) || table.reservations.isRetired(claim.owner());
  }

  /** The names of the replaced claims whose id and expiry time match. */
  public List<ProcessName> replaced(BiPredicate<RegistrationId, Long> filter) {
    return replaced.entrySet().stream()
        .filter(one -> filter.test(one.getKey(), one.getValue().untilNanos()))
        .map(one -> one.getValue().name())
        .distinct()
        .toList();
  }

  public void forgetReplaced(BiPredicate<RegistrationId, Long> filter) {
    replaced.entrySet().removeIf(one -> filter.test(one.getKey(), one.getValue().untilNanos()));
  }

  /** Adds a claim, replacing any claim of the same node to that name. */
  public void add(Claim claim, long nowNanos) {
    claim
        .replaces()
        .ifPresent(id -> replaced.put(id, new Replaced(claim.name(), nowNanos + REPLACED_NANOS)));
    ClaimRow row = table.row(claim.name().value());
    // Watchers see a release and a registration, whether or not the sweep has come first.
    if (row != null && hasDeparted() && !removeDeparted(row).isEmpty()) {
      row = table.row(claim.name().value());
    }
    if (row == null) {
      set(claim.name(), null, List.of(claim));
      return;
    }
    var next = new ArrayList<>(live(row));
    next.removeIf(other -> other.owner().node().equals(claim.owner().node()));
    next.add(claim);
    set(claim.name(), row, next);
  }

  /** Whether a claim that has just arrived would take lookups back to an earlier owner. */
  public boolean isOlderThanShown(Claim claim) {
    return former.isOlder(claim, shown(table.row(claim.name().value())));
  }

  private static Optional<Claim> shown(@Nullable ClaimRow row) {
    return row == null ? Optional.empty() : row.winner();
  }

  /** Call it after a reservation was added or removed. */
  public void reservationChanged(Claim reservation) {
    ClaimRow row = table.row(reservation.name().value());
    Pid owner = reservation.owner();
    boolean isClaimed =
        row != null
            && owner.equals(row.owner())
            && row.claims().size() == 1
            && row.claimOf(owner.node()).equals(row.winner())
            && !table.reservations.isRetired(owner);
    if (!isClaimed) {
      refresh(reservation.name());
    }
  }

  /** Doubts and returns the earlier claims of other nodes that lookups would go back to. */
  public List<Claim> doubtHiddenBy(Claim ending, NodeId self) {
    ClaimRow row = table.row(ending.name().value());
    if (row == null || !row.mayHaveRivals() || !ending.owner().equals(row.owner())) {
      return List.of();
    }
    var doubted = new ArrayList<Claim>();
    for (Claim other : candidates(live(row))) {
      if (!other.owner().node().equals(self) && isOlderThanShown(other) && former.doubt(other)) {
        doubted.add(other);
      }
    }
    return doubted;
  }

  public void remove(Claim claim) {
    former.forget(claim.id());
    ClaimRow row = table.row(claim.name().value());
    var next = new ArrayList<>(live(row));
    next.removeIf(other -> other.id().equals(claim.id()));
    set(claim.name(), row, next);
  }

  /** Picks the winner again. */
  public void refresh(ProcessName name) {
    ClaimRow row = table.row(name.value());
    set(name, row, live(row));
  }

  private void set(ProcessName name, @Nullable ClaimRow before, List<Claim> claims) {
    table.reservations.claimsChanged(before, claims);
    Optional<Claim> shown = shown(before);
    Optional<Claim> winner = winner(former.withoutDoubted(claims));
    if (winner.isEmpty()) {
      winner = table.reservations.of(name.value()).filter(it -> !former.isOlder(it, shown));
    }
    if (shown.isPresent() && winner.isEmpty() && !isDeparted(shown.get().owner().node())) {
      former.ended(shown.get());
    }
    ClaimRow row = ClaimRow.of(claims, winner, before == null ? List.of() : before.reservations());
    table.set(name.value(), before, row);
    boolean hasRivals =
        (before != null && before.mayHaveRivals()) || (row != null && row.mayHaveRivals());
    listener.changed(name, shown, winner, hasRivals);
  }

  /** From now on, the claims of this node do not count. */
  public void depart(NodeId node) {
    if (departed.add(node)) {
      table.hide(node);
    }
  }

  public boolean isDeparted(NodeId node) {
    return departed.contains(node);
  }

  public boolean hasDeparted() {
    return !departed.isEmpty();
  }

  /** Removes and returns the claims of departed nodes in a row, which may be out of date. */
  public List<Claim> removeDeparted(ClaimRow row) {
    if (row instanceof ClaimRow.Packed packed && !isDeparted(packed.node())) {
      return List.of();
    }
    var gone = new ArrayList<>(row.claims());
    gone.removeIf(claim -> !isDeparted(claim.owner().node()));
    gone.forEach(claim -> former.forget(claim.id()));
    if (!gone.isEmpty()) {
      refresh(gone.getFirst().name());
    }
    return gone;
  }

  /** Call it when the table has no more claims of departed nodes. */
  public void forgetDeparted() {
    departed.forEach(table::unhide);
    departed.clear();
  }

  private List<Claim> candidates(List<Claim> claims) {
    if (claims.isEmpty() || (claims.size() == 1 && !isReplaced(claims.getFirst()))) {
      return claims;
    }
    var candidates = new ArrayList<>(claims);
    candidates.removeIf(claim -> isReplaced(claim) || isSucceeded(claim, claims));
    return candidates;
  }

  private static boolean isSucceeded(Claim claim, List<Claim> claims) {
    for (Claim other : claims) {
      if (other.isSuccessorOf(claim) || other.isFencing(claim)) {
        return true;
      }
    }
    return false;
  }
}
