package io.roster.node.admin.picture;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.roster.node.admin.picture.NodeStatus.State;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.internal.metrics.StoreHealth;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.quorum.internal.QuorumHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Turns the states of nodes and workers into a {@link Verdict}. Not thread-safe. */
final class Findings {

  private static final int NAMES_MAX = 5;

  /**
   * Counts of the cluster's workers.
   *
   * @param stuck missing workers that are not known to have gone missing just now
   * @param runningOn the number of running workers by node
   */
  record Workers(
      Map<String, Integer> runningOn,
      long idle,
      int stuck,
      int unreachable,
      int moving,
      int cannotStart,
      StoredStates states,
      boolean isFrozen,
      DeadLetterCount letters) {}

  /**
   * The node that gives the verdict.
   *
   * @param notReady its failed checks, or an empty text
   * @param faultyCode the warnings about zombies and children that stay down
   * @param noMajority why a node without voters has no majority, unless it is only starting
   */
  record Viewpoint(
      String self,
      String notReady,
      QuorumHealth quorum,
      Optional<LogStatus> log,
      Map<String, BudgetStatus> budgets,
      List<String> faultyCode,
      List<String> sickNodes,
      Optional<String> noMajority) {}

  private record Finding(String level, String text) {}

  private final List<NodeStatus> nodes;
  private final Workers workers;
  private final List<Finding> found = new ArrayList<>();

  private Findings(List<NodeStatus> nodes, Workers workers) {
    this.nodes = nodes;
    this.workers = workers;
  }

  static Verdict verdict(
      Viewpoint from, List<NodeStatus> nodes, Workers workers, Optional<StoreHealth> store) {
    String self = from.self();
    QuorumHealth quorum = from.quorum();
    var findings = new Findings(nodes, workers);
    String refused = store.isPresent() ? "names and locks" : "names, locks and calls to workers";
    findings.add(
        !quorum.held(),
        "bad",
        "No quorum: %s %s, so it refuses %s".formatted(self, quorum.count(), refused));
    store.ifPresent(it -> findings.addStoreFailures(self, it));
    findings.addFailures();
    findings.addStateFailures();
    // The reason is too long for a headline, so a short finding precedes it.
    findings.add(from.noMajority().isPresent(), "bad", "No majority: " + self + " refuses locks");
    from.noMajority().ifPresent(text -> findings.add(true, "bad", text));
    from.log().ifPresent(it -> findings.addLog(it, quorum.held()));
    from.sickNodes().forEach(text -> findings.add(true, "warn", text));
    store.ifPresent(findings::addOutsiders);
    boolean isSaid = from.log().filter(it -> it.change().blames(quorum.disagreeing())).isPresent();
    quorum.disagreement().ifPresent(text -> findings.add(!isSaid, "warn", text));
    quorum.risk().ifPresent(text -> findings.add(true, "warn", text));
    findings.addWarnings(self, from.notReady());
    store.ifPresent(
        it ->
            it.warnings()
                .forEach(text -> findings.add(true, "warn", "the store may lose writes: " + text)));
    from.faultyCode().forEach(text -> findings.add(true, "warn", text));
    findings.addStateWarnings();
    findings.addOverload(from.budgets());
    findings.addPlannedChanges();
    findings.add(true, "good", findings.summary());
    var first = findings.found.getFirst();
    return new Verdict(
        first.level, first.text, findings.found.stream().skip(1).map(Finding::text).toList());
  }

  private void addLog(LogStatus status, boolean hasQuorum) {
    var log = LogHealth.of(status);
    log.outage().ifPresent(text -> add(hasQuorum, "bad", text));
    // The reasons are too long for a headline, so a short finding precedes them.
    add(status.refusal().isPresent(), "bad", "new names and locks are refused");
    status.refusal().ifPresent(text -> add(true, "bad", text));
    status.dispute().ifPresent(_ -> add(true, "bad", "the states of the voters differ"));
    log.voters()
        .forEach(it -> add(it.hasFailed(), "warn", "voter " + it.name() + " cannot use its log"));
    status.change().describe().ifPresent(text -> add(true, "warn", text));
    log.troubles().forEach(text -> add(true, "warn", text));
  }

  private void addStoreFailures(String self, StoreHealth store) {
    add(!store.problem().isEmpty(), "bad", store.outage());
    add(
        store.cutOff(),
        "bad",
        self + " is cut off from the working side, and refuses calls to workers");
    add(!store.goneBack().isEmpty(), "bad", store.goneBack());
  }

  private void addOutsiders(StoreHealth store) {
    var outsiders = where(node -> store.outsiders().contains(node.name()));
    add(
        !outsiders.isEmpty(),
        "warn",
        are(outsiders) + " not on the working side: check the connection to the store");
  }

  private void addFailures() {
    var cutOff = in(State.CUT_OFF);
    var others = names(where(node -> node.state().isUp()));
    add(
        !cutOff.isEmpty(),
        "bad",
        "Split: %s cut off from %s%s"
            .formatted(are(cutOff), others, fate(cutOff, "restarted on this side")));
    var dead = in(State.DEAD);
    add(!dead.isEmpty(), "bad", are(dead) + " dead" + fate(dead, "restarted elsewhere"));
    add(
        workers.unreachable > 0,
        "bad",
        "the state of " + count(workers.unreachable, "worker") + " cannot be reached");
  }

  private void addStateFailures() {
    var states = workers.states;
    add(
        workers.isFrozen,
        "bad",
        "the cluster is frozen for an export: 'roster unfreeze' ends that");
    states.lostAtStopProblem().or(states::lostProblem).ifPresent(text -> add(true, "bad", text));
    states.fillProblem().ifPresent(text -> add(states.isFull(), "bad", text));
  }

  private void addStateWarnings() {
    var states = workers.states;
    states.fillProblem().ifPresent(text -> add(!states.isFull(), "warn", text));
    states.keptProblem().ifPresent(text -> add(true, "warn", text));
    workers.letters.problem().ifPresent(text -> add(true, "warn", text));
  }

  private void addWarnings(String self, String notReady) {
    var suspects = in(State.SUSPECT);
    add(!suspects.isEmpty(), "warn", are(suspects) + " not responding");
    add(!notReady.isEmpty(), "warn", "%s is not ready (%s)".formatted(self, notReady));
    add(workers.cannotStart > 0, "warn", count(workers.cannotStart, "worker") + " cannot start");
    add(workers.stuck > 0, "warn", workersAre(workers.stuck) + " not running");
    for (var node : where(it -> !it.relay().isEmpty())) {
      add(true, "warn", "%s reaches %s only through %s".formatted(self, node.name(), node.relay()));
    }
  }

  private void addOverload(Map<String, BudgetStatus> budgets) {
    var refusing = Maps.filterValues(budgets, it -> it.refused() > 0);
    var overloaded = where(node -> refusing.containsKey(node.name()));
    int refused =
        Ints.saturatedCast(refusing.values().stream().mapToLong(BudgetStatus::refused).sum());
    add(
        !overloaded.isEmpty(),
        "warn",
        "%s overloaded: %s refused in the last minute"
            .formatted(are(overloaded), count(refused, "message")));
  }

  private void addPlannedChanges() {
    for (var node : in(State.DRAINING)) {
      int left = workers.runningOn.getOrDefault(node.name(), 0);
      var moved = resumed(node.resumed(), "moved elsewhere");
      add(left == 0, "busy", node.name() + " is drained" + moved);
      add(left > 0, "busy", node.name() + " is draining" + moved + ", " + number(left) + " to go");
    }
    for (var node : in(State.LEFT)) {
      add(true, "busy", node.name() + " has left" + resumed(node.resumed(), "moved elsewhere"));
    }
    var starting = in(State.STARTING);
    add(!starting.isEmpty(), "busy", are(starting) + " starting");
    add(
        workers.moving > 0 && in(State.DRAINING).isEmpty(),
        "busy",
        workersAre(workers.moving) + " moving");
  }

  private String summary() {
    int all = where(node -> node.state() != State.LEFT).size();
    int up = where(node -> node.state().isUp()).size() - in(State.SUSPECT).size();
    int running = workers.runningOn.values().stream().mapToInt(Integer::intValue).sum();
    var prefix = up < all ? up + " of " : "";
    var subject = up == all && all > 2 ? "All " + all + " nodes" : prefix + count(all, "node");
    var nodesUp = subject + (up == 1 ? " is up" : " are up");
    if (running + workers.idle + workers.stuck + workers.unreachable + workers.cannotStart == 0) {
      return nodesUp;
    }
    return "%s, %s running%s"
        .formatted(
            nodesUp,
            count(running, "worker"),
            workers.idle == 0 ? "" : ", " + number(workers.idle) + " idle");
  }

  private static String fate(List<NodeStatus> lost, String outcome) {
    int resumed = lost.stream().mapToInt(NodeStatus::resumed).sum();
    int pending = lost.stream().mapToInt(NodeStatus::pending).sum();
    if (pending == 0) {
      return resumed(resumed, outcome);
    }
    return resumed == 0
        ? ", " + count(pending, "worker") + " not restarted yet"
        : resumed(resumed, outcome) + ", " + number(pending) + " not yet";
  }

  private static String resumed(int workers, String outcome) {
    return workers == 0 ? "" : ", " + count(workers, "worker") + " " + outcome;
  }

  private void add(boolean applies, String level, String text) {
    if (applies) {
      found.add(new Finding(level, text));
    }
  }

  private List<NodeStatus> in(State state) {
    return where(node -> node.state() == state);
  }

  private List<NodeStatus> where(Predicate<NodeStatus> condition) {
    return nodes.stream().filter(condition).toList();
  }

  private static String are(List<NodeStatus> nodes) {
    return names(nodes) + (nodes.size() == 1 ? " is" : " are");
  }

  private static String workersAre(int workers) {
    return count(workers, "worker") + (workers == 1 ? " is" : " are");
  }

  private static String names(List<NodeStatus> nodes) {
    var names = nodes.stream().map(NodeStatus::name).toList();
    if (names.size() > NAMES_MAX) {
      return names.size() + " nodes";
    }
    return names.size() < 2
        ? String.join("", names)
        : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
  }

  static String count(int number, String noun) {
    return number(number) + " " + noun + (number == 1 ? "" : "s");
  }

  static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
