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
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Indexes the claims of all nodes by name and picks the winner. A name has several claims only
 * during a transfer and after a heal. Lookups show the winner once that takes them neither back to
 * an earlier owner nor to one that may still lose.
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

  private final NodeId self;
  private final Listener listener;
  private final Consumer<Claim> onDoubt;

  /**
   * Recently replaced claims. They stay hidden even if the successor ends before their node has
   * dropped them. When an entry expires, {@link #former} asks that node.
   */
  private final Map<RegistrationId, Replaced> replaced = new LinkedHashMap<>();

  private final Resolver resolver;
  private boolean faultReported;
  private boolean nondeterministic;
  private int checks;

  private record Replaced(ProcessName name, long untilNanos) {}

  /** {@code onDoubt} asks a claim's node to confirm it. */
  public ClaimIndex(
      NodeId self,
      ClaimTable table,
      Resolver resolver,
      Listener listener,
      Consumer<Claim> onDoubt) {
    this.self = self;
    this.onDoubt = onDoubt;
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

  /** Hides the claim that {@code successor} has replaced, from the next change of its row on. */
  public void noteReplaced(Claim successor, long nowNanos) {
    RegistrationId id = successor.replaces().orElse(null);
    if (id != null) {
      replaced.put(id, new Replaced(successor.name(), nowNanos + REPLACED_NANOS));
      former.setReplaced(id, !id.node().equals(self));
    }
  }

  /** Adds a claim, replacing any claim of the same node to that name. */
  public void add(Claim claim, long nowNanos) {
    noteReplaced(claim, nowNanos);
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

  /** Shows a doubted claim, which its node has confirmed, unless another has the name by now. */
  public void confirm(ProcessName name, RegistrationId id) {
    if (former.forget(id)) {
      former.setReplaced(id, false);
      ClaimRow row = table.row(name.value());
      List<Claim> claims = live(row);
      set(name, row, claims, pick(claims, shown(row), id));
    }
  }

  /**
   * Moves lookups from the loser of a conflict to its winner. The winner's raised epoch can arrive
   * with the loser's stream before it does with its own, and the name must not be free meanwhile.
   */
  public void showWinner(Claim lost, Claim winner) {
    ClaimRow row = table.row(lost.name().value());
    List<Claim> claims = live(row);
    if (winner.epoch() > lost.epoch()
        && !winner.id().equals(lost.id())
        && shown(row).filter(it -> it.id().equals(lost.id())).isPresent()
        && candidates(claims).stream()
            .anyMatch(it -> it.id().equals(winner.id()) && it.epoch() < winner.epoch())) {
      former.forget(winner.id());
      set(lost.name(), row, claims, Optional.of(winner));
    }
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
    set(name, before, claims, pick(claims, shown(before), null));
  }

  private void set(
      ProcessName name, @Nullable ClaimRow before, List<Claim> claims, Optional<Claim> picked) {
    table.reservations.claimsChanged(before, claims);
    Optional<Claim> shown = shown(before);
    Optional<Claim> winner =
        picked.or(() -> table.reservations.of(name.value()).filter(it -> !isOlder(it, shown)));
    if (shown.isPresent() && winner.isEmpty()) {
      former.ended(shown.get(), isDeparted(shown.get().owner().node()));
    }
    ClaimRow row = ClaimRow.of(claims, winner, before == null ? List.of() : before.reservations());
    table.set(name.value(), before, row);
    boolean hasRivals =
        (before != null && before.mayHaveRivals()) || (row != null && row.mayHaveRivals());
    listener.changed(name, shown, winner, hasRivals);
  }

  /** The claim for lookups. It doubts those of other nodes that would take them back. */
  private Optional<Claim> pick(
      List<Claim> claims, Optional<Claim> shown, @Nullable RegistrationId confirmed) {
    for (Claim claim : candidates(former.withoutDoubted(claims))) {
      if (former.isReplaced(claim.id()) && former.doubt(claim)) {
        onDoubt.accept(claim);
      }
    }
    while (true) {
      Claim next = preferred(candidates(former.withoutDoubted(claims)), shown).orElse(null);
      if (next == null) {
        return Optional.empty();
      }
      if (shown.isPresent() && shown.get().id().equals(next.id())) {
        return Optional.of(next.withEpoch(Math.max(next.epoch(), shown.get().epoch())));
      }
      boolean isCertain = next.id().equals(confirmed) || next.owner().node().equals(self);
      if (isCertain || !isOlder(next, shown) || !former.doubt(next)) {
        return Optional.of(next);
      }
      onDoubt.accept(next);
    }
  }

  /**
   * The shown owner stays until it has lost its conflict, because it keeps the name if its rival
   * ends first. It yields at once only to a higher token of its own tenure, which is probably a
   * takeover, to that of a lock, and to that of a local process, which has just been granted.
   */
  private Optional<Claim> preferred(List<Claim> candidates, Optional<Claim> shown) {
    if (candidates.size() < 2) {
      return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.getFirst());
    }
    Optional<Claim> winner = resolve(candidates);
    Claim present =
        shown
            .flatMap(it -> candidates.stream().filter(one -> one.id().equals(it.id())).findAny())
            .orElse(null);
    if (present == null) {
      return winner;
    }
    long epoch = shown.orElseThrow().epoch();
    return winner
        .filter(it -> it.epoch() > epoch)
        .filter(it -> Claim.isLock(it.name()) || it.since() == present.since())
        .or(
            () ->
                candidates.stream()
                    .filter(it -> it.owner().node().equals(self) && it.epoch() > epoch)
                    .findAny())
        .or(() -> Optional.of(present));
  }

  private boolean isOlder(Claim claim, Optional<Claim> shown) {
    if (shown.isEmpty() || shown.get().since() != claim.since()) {
      return former.isOlder(claim, shown);
    }
    // A lease's claims and its reservation follow each other in any order of their epochs.
    return claim.epoch() < shown.get().epoch()
        && !claim.isSuccessorOf(shown.get())
        && table.reservations.of(claim.name().value()).isEmpty();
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
