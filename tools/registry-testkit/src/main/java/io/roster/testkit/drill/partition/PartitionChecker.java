package io.roster.testkit.drill.partition;

import io.roster.testkit.drill.Split;
import io.roster.testkit.network.NetnsNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the history and final state of a partition drill. It does not depend on how names are
 * implemented.
 *
 * <p>Within a side, a name has one owner. At the end, all replicas are equal, each name that was
 * not released has one owner, and released names are absent. Each losing claim is notified once,
 * and no owner is.
 */
public final class PartitionChecker {

  /** A shorter cut may end before it is detected. */
  static final Duration DETECTION_EXPECTED = Duration.ofSeconds(5);

  private static final int EXAMPLES_MAX = 3;

  private final Split split;
  private final List<History.Entry> history;
  private final FinalState end;
  private final Claims claims;
  private final List<String> complaints = new ArrayList<>();

  private PartitionChecker(Split split, List<History.Entry> history, FinalState end) {
    this.split = split;
    this.history = history;
    this.end = end;
    this.claims = new Claims(history);
  }

  /**
   * Also fails with fewer than {@code conflictsMin} contested names, because such a drill proves
   * nothing.
   */
  static PartitionVerdict check(
      Split split,
      List<History.Entry> history,
      FinalState end,
      int conflictsMin,
      DrillTraffic.Result traffic) {
    return new PartitionChecker(split, history, end).check(conflictsMin, traffic);
  }

  /** Whether all replicas are equal, with every expected name and no released one. */
  public static boolean agree(
      List<History.Entry> history, Map<Integer, Map<String, String>> replicas) {
    var claims = new Claims(history);
    var end = new FinalState(replicas, Set.of());
    return end.replicasEqual()
        && replicas.values().stream()
            .allMatch(
                replica ->
                    replica.keySet().containsAll(claims.active().keySet())
                        && claims.gone().stream().noneMatch(replica::containsKey));
  }

  private PartitionVerdict check(int conflictsMin, DrillTraffic.Result traffic) {
    var active = claims.active();
    var one = new TreeSet<String>();
    var none = new TreeSet<String>();
    var many = new TreeSet<String>();
    active.forEach((name, list) -> ownership(name, list, one, none, many));
    complainIf(none, "without a live owner on every node");
    complainIf(many, "with more than one owner");
    var back = claims.gone().stream().filter(this::isBack).collect(Collectors.toSet());
    complainIf(back, "registered again after release");

    int conflicts = (int) active.values().stream().filter(list -> list.size() > 1).count();
    if (conflicts < conflictsMin) {
      complaints.add("%d contested names, expected at least %d".formatted(conflicts, conflictsMin));
    }
    int losers = active.values().stream().mapToInt(list -> list.size() - 1).sum();
    int notified =
        (int) active.values().stream().flatMap(List::stream).filter(this::isNotified).count();
    if (notified != losers) {
      complaints.add("%d claims lost, %d were notified once".formatted(losers, notified));
    }
    checkNotifications(active);
    checkSides(active);
    if (!end.replicasEqual()) {
      complaints.add("replicas differ");
    }
    var detectMs = detectMs();
    var healMs = healMs();
    complaints.addAll(traffic.complaints());
    return new PartitionVerdict(
        split.nodes(),
        active.size(),
        conflicts,
        losers,
        notified,
        one.size(),
        none.size(),
        many.size(),
        back.size(),
        end.replicasEqual(),
        detectMs,
        healMs,
        traffic.figures(),
        complaints);
  }

  private void ownership(
      String name, List<ObservedClaim> list, Set<String> one, Set<String> none, Set<String> many) {
    var alive = list.stream().filter(claim -> end.alive().contains(claim.id())).toList();
    var listing = end.replicas().values().stream().filter(it -> it.containsKey(name)).toList();
    var owners = listing.stream().map(replica -> replica.get(name)).collect(Collectors.toSet());
    boolean missing = listing.size() < end.replicas().size();
    if (alive.size() > 1 || owners.size() > 1) {
      many.add(name);
    } else if (missing || alive.isEmpty() || !owners.contains(claims.pid(alive.getFirst()))) {
      none.add(name);
    } else {
      one.add(name);
    }
  }

  private boolean isBack(String name) {
    return end.replicas().values().stream().anyMatch(replica -> replica.containsKey(name));
  }

  private boolean isNotified(ObservedClaim claim) {
    return !end.alive().contains(claim.id()) && claims.lossCount(claim) == 1;
  }

  private void checkNotifications(Map<String, List<ObservedClaim>> active) {
    var tooOften = new TreeSet<String>();
    var wrongly = new TreeSet<String>();
    var dead = new TreeSet<String>();
    for (var list : active.values()) {
      for (var claim : list) {
        if (claims.lossCount(claim) > 1) {
          tooOften.add(claim.name());
        }
        if (end.alive().contains(claim.id()) && claims.lossCount(claim) > 0) {
          wrongly.add(claim.name());
        }
        if (!claims.unexpectedExit(claim).isEmpty()) {
          dead.add(claim.name() + " (" + claims.unexpectedExit(claim) + ")");
        }
      }
    }
    complainIf(tooOften, "whose loser was notified more than once");
    complainIf(wrongly, "whose owner got a loss notification");
    complainIf(dead, "whose owner exited without a notification");
    complainIf(claims.undecidedNames(), "with a claim that got no reply");
  }

  private void checkSides(Map<String, List<ObservedClaim>> active) {
    var doubled = new TreeSet<String>();
    active.forEach(
        (name, list) -> {
          long sides = list.stream().map(claim -> split.sideOf(claim.node())).distinct().count();
          if (sides < list.size()) {
            doubled.add(name);
          }
        });
    complainIf(doubled, "granted twice on one side");
  }

  private OptionalLong detectMs() {
    var cut = History.first(history, Event.Cut.class::isInstance);
    var healed = History.first(history, Event.Healed.class::isInstance);
    if (cut.isEmpty() || healed.isEmpty()) {
      complaints.add("the network was never cut, or never healed");
      return OptionalLong.empty();
    }
    if (split.sides().size() == 1) {
      return OptionalLong.empty();
    }
    var missing = new ArrayList<String>();
    long latest = cut.get();
    for (var way : NetnsNetwork.directions(split.sides())) {
      var seen = seenDown(way.from(), way.to(), cut.get(), healed.get());
      if (seen.isEmpty()) {
        missing.add("node %d did not report node %d as down".formatted(way.from(), way.to()));
      }
      latest = Math.max(latest, seen.orElse(latest));
    }
    if (missing.isEmpty()) {
      return OptionalLong.of(millis(latest - cut.get()));
    }
    if (healed.get() - cut.get() >= DETECTION_EXPECTED.toNanos()) {
      complaints.add(
          "while the network was cut %s%s"
              .formatted(
                  missing.getFirst(),
                  missing.size() > 1 ? " (and %d more)".formatted(missing.size() - 1) : ""));
    }
    return OptionalLong.empty();
  }

  private OptionalLong seenDown(int observer, int subject, long fromNanos, long toNanos) {
    var event = new Event.SawDown(observer, subject);
    return history.stream()
        .filter(e -> e.event().equals(event) && e.atNanos() >= fromNanos && e.atNanos() <= toNanos)
        .mapToLong(History.Entry::atNanos)
        .findFirst();
  }

  private OptionalLong healMs() {
    var healed = History.first(history, Event.Healed.class::isInstance);
    var agreed = History.first(history, Event.Agreed.class::isInstance);
    if (healed.isEmpty() || agreed.isEmpty()) {
      complaints.add("the replicas never agreed on one owner each");
      return OptionalLong.empty();
    }
    return OptionalLong.of(millis(agreed.get() - healed.get()));
  }

  private void complainIf(Set<String> names, String what) {
    if (!names.isEmpty()) {
      complaints.add(
          "%d name%s %s: %s%s"
              .formatted(
                  names.size(),
                  names.size() == 1 ? "" : "s",
                  what,
                  names.stream().sorted().limit(EXAMPLES_MAX).collect(Collectors.joining(", ")),
                  names.size() > EXAMPLES_MAX ? ", …" : ""));
    }
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }
}
