package io.roster.node.names.protocol;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every claim that is heard of, by name, and the one that stands. Nearly always there is one claim;
 * there are more while a name changes hands and after a heal. Confined to its {@link NameTable}.
 */
final class Contenders {

  private static final Logger LOG = LoggerFactory.getLogger(Contenders.class);

  /** For locks: a fenced resource would refuse the holder of a lower epoch. */
  private static final Comparator<Claim> HIGHER_TOKEN_FIRST =
      Comparator.comparingLong(Claim::epoch).reversed().thenComparing(Claim::id);

  /** How many answers of the resolver are checked by asking again. */
  private static final int CHECKS_MAX = 100;

  /** How often it is asked again: one that picks at random is found out at the first dispute. */
  private static final int REPEATS = 15;

  /** How long a claim that was taken over on purpose is kept from coming back. */
  private static final long REPLACED_NANOS = 2_000_000_000L;

  private final Map<ProcessName, List<Claim>> claims = new HashMap<>();

  /**
   * Claims that were taken over: should the successor end first, its predecessor's node may not
   * have told the end of the claim yet. Not for ever, for that node alone knows what it holds.
   */
  private final Map<RegistrationId, Replaced> replaced = new LinkedHashMap<>();

  private final Resolver resolver;
  private boolean faultReported;
  private boolean fickle;
  private int checks;

  private record Replaced(ProcessName name, long untilNanos) {}

  Contenders(Resolver resolver) {
    this.resolver = resolver;
  }

  List<Claim> of(ProcessName name) {
    return claims.getOrDefault(name, List.of());
  }

  Optional<Claim> winner(ProcessName name) {
    return winner(of(name));
  }

  /**
   * The one of {@code claims} that stands. Those that were taken over on purpose do not count, nor
   * do those that another one fences off.
   */
  Optional<Claim> winner(List<Claim> claims) {
    var standing = standing(claims);
    return switch (standing.size()) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(standing.getFirst());
      default -> resolve(standing);
    };
  }

  /** {@link #winner(List)} without the user's resolver. */
  Optional<Claim> defaultWinner(List<Claim> claims) {
    boolean isLock = !claims.isEmpty() && Claim.isLock(claims.getFirst().name());
    return standing(claims).stream().min(isLock ? HIGHER_TOKEN_FIRST : Claim.OLDER_FIRST);
  }

  /**
   * Whether the resolver gives the name to neither. Claims that were taken over are no conflict.
   */
  boolean isForNobody(Claim one, Claim other) {
    var both = List.of(one, other);
    return standing(both).size() == 2 && resolve(both).isEmpty();
  }

  /*
   * The resolver is the user's code. It gets the claims in the same order on every node, and if it
   * fails, every node decides by the same default: otherwise each owner could keep the name.
   */
  private Optional<Claim> resolve(List<Claim> standing) {
    if (Claim.isLock(standing.getFirst().name())) {
      return defaultWinner(standing);
    }
    var claims = standing.stream().sorted(Claim.OLDER_FIRST).toList();
    try {
      var winner = resolver.winner(claims);
      if (winner == null || !winner.stream().allMatch(claims::contains)) {
        reportFault("expected one of " + claims + " or nothing, got: " + winner, null);
      } else if (isFickle(claims, winner)) {
        reportFault("it gives different answers for the same claims", null);
      } else {
        return winner;
      }
    } catch (Throwable thrown) { // whatever the user's code throws, including an Error
      reportFault("it threw", thrown);
    }
    return Resolver.KEEP_OLDER.winner(claims);
  }

  /* Asks again at the first disputes only: a heal may bring a million of them. */
  private boolean isFickle(List<Claim> claims, Optional<Claim> winner) {
    if (!fickle && checks < CHECKS_MAX) {
      checks++;
      fickle = IntStream.range(0, REPEATS).anyMatch(_ -> !winner.equals(resolver.winner(claims)));
    }
    return fickle;
  }

  private void reportFault(String fault, @Nullable Throwable thrown) {
    if (!faultReported) {
      faultReported = true;
      LOG.error(
          "the resolver of name conflicts is broken: {}. Whenever it fails, the older registration"
              + " keeps the name. This is logged once",
          fault,
          thrown);
    }
  }

  /** Whether a claim was taken over a moment ago. */
  boolean isReplaced(Claim claim) {
    return replaced.containsKey(claim.id());
  }

  /** The names of claims that were taken over and that {@code chosen} speaks of. */
  List<ProcessName> replaced(BiPredicate<RegistrationId, Long> chosen) {
    var names = new LinkedHashSet<ProcessName>();
    replaced.forEach(
        (id, one) -> {
          if (chosen.test(id, one.untilNanos())) {
            names.add(one.name());
          }
        });
    return List.copyOf(names);
  }

  /** Lets the claims that {@code chosen} speaks of count again. */
  void forgetReplaced(BiPredicate<RegistrationId, Long> chosen) {
    replaced.entrySet().removeIf(one -> chosen.test(one.getKey(), one.getValue().untilNanos()));
  }

  void add(Claim claim, long nowNanos) {
    claim
        .replaces()
        .ifPresent(id -> replaced.put(id, new Replaced(claim.name(), nowNanos + REPLACED_NANOS)));
    var present = of(claim.name());
    if (present.isEmpty()) {
      claims.put(claim.name(), List.of(claim));
      return;
    }
    var next = new ArrayList<Claim>(present.size() + 1);
    for (var other : present) {
      if (!other.owner().node().equals(claim.owner().node())) {
        next.add(other);
      }
    }
    next.add(claim);
    claims.put(claim.name(), List.copyOf(next));
  }

  void remove(Claim claim) {
    var present = of(claim.name());
    var next = present.stream().filter(other -> !other.id().equals(claim.id())).toList();
    if (next.isEmpty()) {
      claims.remove(claim.name());
    } else {
      claims.put(claim.name(), next);
    }
  }

  int names() {
    return claims.size();
  }

  private List<Claim> standing(List<Claim> claims) {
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
