package io.roster.testkit.drill.quorum;

import io.roster.testkit.contest.Observation.Outcome;
import io.roster.testkit.contest.Observation.Ownership;
import io.roster.testkit.contest.Observation.Request;
import io.roster.testkit.contest.Prize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What must happen before a stage of the drill can end. Pure. */
final class StageGoals {

  /** Far below the timeout of a registration. One refusal on each node must be this fast. */
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private final QuorumDrillOptions options;
  private final List<Request> requests;
  private final List<Ownership> open;
  private final List<String> missing = new ArrayList<>();

  private StageGoals(QuorumDrillOptions options, QuorumHistory history, long since) {
    this.options = options;
    requests = history.requests().stream().filter(request -> request.from() >= since).toList();
    open = history.ownerships().stream().filter(Ownership::isOpen).toList();
  }

  /** The goals of a stage that began at {@code since} that are not reached yet. */
  static List<String> missing(
      QuorumDrillOptions options, QuorumHistory history, Stage.Kind stage, long since) {
    var goals = new StageGoals(options, history, since);
    switch (stage) {
      case WHOLE, HEALED, END -> goals.decide(options.nodes());
      case CUT, HELD -> {
        goals.decide(options.majority());
        options.minority().forEach(goals::standStill);
      }
      case FLAPPING -> options.majority().forEach(goals::grant);
    }
    return List.copyOf(goals.missing);
  }

  private void decide(List<Integer> side) {
    if (side.isEmpty()) {
      return;
    }
    side.forEach(this::grant);
    var owned =
        open.stream()
            .filter(it -> side.contains(it.node()))
            .map(Ownership::prize)
            .collect(Collectors.toSet());
    for (var kind : Prize.Kind.values()) {
      var kept = Prize.kept(kind, options.split().nodes(), options.partition().names());
      var free = kept.stream().filter(prize -> !owned.contains(prize)).toList();
      if (!free.isEmpty()) {
        missing.add(
            "%d of %d %ss have no owner on the nodes %s, such as %s"
                .formatted(free.size(), kept.size(), kind, side, free.getFirst().name()));
      }
    }
  }

  private void grant(int node) {
    expect(node, "granted no new", request -> request.outcome() == Outcome.GRANTED);
  }

  private void standStill(int node) {
    expect(
        node,
        "did not promptly refuse a",
        it -> it.outcome() == Outcome.REFUSED && it.to() - it.from() <= PROMPT.toNanos());
    var owners = open.stream().filter(it -> it.node() == node).toList();
    if (!owners.isEmpty()) {
      missing.add(
          "n%d has no majority and still has %d owners, such as that of %s"
              .formatted(node, owners.size(), owners.getFirst().prize()));
    }
  }

  private void expect(int node, String failure, Predicate<Request> wanted) {
    for (var kind : List.of(Prize.Kind.NAME, Prize.Kind.LOCK)) {
      if (requests.stream().noneMatch(wanted.and(it -> it.node() == node && it.kind() == kind))) {
        missing.add("n%d %s %s".formatted(node, failure, kind));
      }
    }
  }
}
