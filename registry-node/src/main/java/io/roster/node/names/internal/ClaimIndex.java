package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Indexes the claims of all nodes by name and picks the winner. A name has several claims only
 * during a transfer and after a heal.
 */
final class ClaimIndex {

  private static final Logger LOG = LoggerFactory.getLogger(ClaimIndex.class);

  /** For locks: a fenced resource would refuse the holder of a lower epoch. */
  private static final Comparator<Claim> HIGHER_TOKEN_FIRST =
      Comparator.comparingLong(Claim::epoch).reversed().thenComparing(Claim::id);

  /** How many results of the resolver are checked for determinism. */
  private static final int CHECKS_MAX = 100;

  /** Calls per check: enough to detect a random resolver in the first conflict. */
  private static final int REPEATS = 15;

  private static final long REPLACED_NANOS = 2_000_000_000L;

  private final Map<ProcessName, List<Claim>> claims = new HashMap<>();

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

  ClaimIndex(Resolver resolver) {
    this.resolver = resolver;
  }

  List<Claim> of(ProcessName name) {
    return claims.getOrDefault(name, List.of());
  }

  Optional<Claim> winner(ProcessName name) {
    return winner(of(name));
  }

  /** Ignores claims that were replaced or fenced. */
  Optional<Claim> winner(List<Claim> claims) {
    var candidates = candidates(claims);
    return switch (candidates.size()) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(candidates.getFirst());
      default -> resolve(candidates);
    };
  }

  /** Picks the winner without the user's resolver. */
  Optional<Claim> defaultWinner(List<Claim> claims) {
    boolean isLock = !claims.isEmpty() && Claim.isLock(claims.getFirst().name());
    return candidates(claims).stream().min(isLock ? HIGHER_TOKEN_FIRST : Claim.OLDER_FIRST);
  }

  /** Whether the claims conflict and the resolver rejects both. */
  boolean bothLose(Claim one, Claim other) {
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

  boolean isReplaced(Claim claim) {
    return replaced.containsKey(claim.id());
  }

  /** The names of the replaced claims whose id and expiry time match. */
  List<ProcessName> replaced(BiPredicate<RegistrationId, Long> filter) {
    return replaced.entrySet().stream()
        .filter(one -> filter.test(one.getKey(), one.getValue().untilNanos()))
        .map(one -> one.getValue().name())
        .distinct()
        .toList();
  }

  void forgetReplaced(BiPredicate<RegistrationId, Long> filter) {
    replaced.entrySet().removeIf(one -> filter.test(one.getKey(), one.getValue().untilNanos()));
  }

  /** Adds a claim, replacing any claim of the same node to that name. */
  void add(Claim claim, long nowNanos) {
    claim
        .replaces()
        .ifPresent(id -> replaced.put(id, new Replaced(claim.name(), nowNanos + REPLACED_NANOS)));
    var current = of(claim.name());
    if (current.isEmpty()) {
      claims.put(claim.name(), List.of(claim));
      return;
    }
    var next = new ArrayList<>(current);
    next.removeIf(other -> other.owner().node().equals(claim.owner().node()));
    next.add(claim);
    claims.put(claim.name(), List.copyOf(next));
  }

  void remove(Claim claim) {
    var current = of(claim.name());
    var next = current.stream().filter(other -> !other.id().equals(claim.id())).toList();
    if (next.isEmpty()) {
      claims.remove(claim.name());
    } else {
      claims.put(claim.name(), next);
    }
  }

  private List<Claim> candidates(List<Claim> claims) {
    return replaced.isEmpty() && claims.size() < 2
        ? claims
        : claims.stream()
            .filter(claim -> !isReplaced(claim) && !isSucceeded(claim, claims))
            .toList();
  }

  private static boolean isSucceeded(Claim claim, List<Claim> claims) {
    return claims.stream().anyMatch(other -> other.isSuccessorOf(claim) || other.isFencing(claim));
  }
}
