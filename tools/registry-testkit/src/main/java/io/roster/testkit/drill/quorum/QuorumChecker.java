package io.roster.testkit.drill.quorum;

import io.roster.testkit.contest.Observation;
import io.roster.testkit.contest.Observation.Outcome;
import io.roster.testkit.contest.Observation.Ownership;
import io.roster.testkit.contest.Observation.Request;
import io.roster.testkit.contest.Prize;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks the history of a drill with a quorum. Pure, and independent of how the quorum works. */
final class QuorumChecker {

  private static final int EXAMPLES_MAX = 3;

  private final QuorumDrillOptions options;
  private final QuorumHistory history;
  private final List<Ownership> ownerships;
  private final List<Succession> successions;
  private final List<String> complaints = new ArrayList<>();

  private QuorumChecker(QuorumDrillOptions options, QuorumHistory history) {
    this.options = options;
    this.history = history;
    ownerships = history.ownerships();
    successions = Succession.of(ownerships);
  }

  static QuorumVerdict check(QuorumDrillOptions options, QuorumHistory history) {
    return new QuorumChecker(options, history).verdict();
  }

  private QuorumVerdict verdict() {
    var stalls = history.stalls();
    var all = successions.stream().filter(Succession::overlaps).toList();
    var overlaps = all.stream().filter(it -> stalls.stream().noneMatch(it::isDueTo)).toList();
    complain("overlaps", overlaps, QuorumChecker::describe);
    var staleTokens = successions.stream().filter(Succession::hasStaleToken).toList();
    complain("tokens that did not grow", staleTokens, QuorumChecker::describeTokens);
    checkEndings();
    history.stage(Stage.Kind.HELD).ifPresent(this::checkMinority);
    for (var stage : history.stages()) {
      stage.missed().forEach(goal -> complaints.add(stage.kind() + ": " + goal));
    }
    return new QuorumVerdict(
        options.split().nodes(),
        options.voters(),
        options.majority().size(),
        ownerships.size(),
        overlaps.size(),
        all.size() - overlaps.size(),
        staleTokens.size(),
        whileHeld(options.majority(), Outcome.GRANTED).count(),
        whileHeld(options.minority(), Outcome.REFUSED).count(),
        lost(options.minority()),
        lost(options.majority()),
        millis(marginNanos()),
        millis(longest(whileHeld(options.minority(), Outcome.REFUSED))),
        millisToGoals(Stage.Kind.CUT),
        millisToGoals(Stage.Kind.HEALED),
        millis(longest(stalls.stream())),
        List.copyOf(complaints));
  }

  private void checkEndings() {
    complain(
        "owners that exited for another reason than QuorumLost",
        ownerships.stream()
            .filter(it -> it.prize().kind() != Prize.Kind.WORKER)
            .filter(it -> !it.isOpen() && !it.isLost() && !it.ending().equals(Ownership.RELEASED))
            .toList(),
        it -> "%s on n%d: %s".formatted(it.prize(), it.node(), it.ending()));
  }

  private void checkMinority(Stage held) {
    var minority = options.minority();
    complain(
        "owners without a majority",
        ownerships.stream()
            .filter(it -> minority.contains(it.node()))
            .filter(it -> it.from() <= held.to() && it.to() >= held.from())
            .toList(),
        it -> "%s on n%d".formatted(it.prize(), it.node()));
    complain(
        "requests without a majority that were not refused",
        history.requests().stream()
            .filter(it -> minority.contains(it.node()) && held.contains(it))
            .filter(it -> it.outcome() != Outcome.REFUSED)
            .toList(),
        it -> "a %s on n%d: %s".formatted(it.kind(), it.node(), it.outcome()));
  }

  private <T> void complain(String what, List<T> cases, Function<T, String> describe) {
    if (!cases.isEmpty()) {
      var examples = cases.stream().limit(EXAMPLES_MAX).map(describe).toList();
      complaints.add(
          "%s: %d, such as %s".formatted(what, cases.size(), String.join("; ", examples)));
    }
  }

  private static String describe(Succession pair) {
    long nanos = Math.min(pair.earlier().to(), pair.later().to()) - pair.later().from();
    return "%s on n%d and n%d for %d ms"
        .formatted(
            pair.later().prize(), pair.earlier().node(), pair.later().node(), nanos / 1_000_000);
  }

  private static String describeTokens(Succession pair) {
    return "%s: %d on n%d, then %d on n%d"
        .formatted(
            pair.later().prize(),
            pair.earlier().token(),
            pair.earlier().node(),
            pair.later().token(),
            pair.later().node());
  }

  private Stream<Request> whileHeld(List<Integer> nodes, Outcome outcome) {
    return history.stage(Stage.Kind.HELD).stream()
        .flatMap(held -> history.requests().stream().filter(held::contains))
        .filter(it -> nodes.contains(it.node()) && it.outcome() == outcome);
  }

  private long lost(List<Integer> nodes) {
    return ownerships.stream().filter(it -> it.isLost() && nodes.contains(it.node())).count();
  }

  private OptionalLong marginNanos() {
    return successions.stream()
        .filter(it -> it.earlier().isLost() && it.earlier().node() != it.later().node())
        .mapToLong(Succession::gapNanos)
        .min();
  }

  private OptionalLong millisToGoals(Stage.Kind kind) {
    return millis(
        history.stage(kind).stream()
            .filter(stage -> stage.missed().isEmpty())
            .mapToLong(stage -> stage.reached() - stage.from())
            .findFirst());
  }

  private static OptionalLong longest(Stream<? extends Observation> seen) {
    return seen.mapToLong(it -> it.to() - it.from()).max();
  }

  private static OptionalLong millis(OptionalLong nanos) {
    return nanos.stream().map(it -> it / 1_000_000).findFirst();
  }
}
