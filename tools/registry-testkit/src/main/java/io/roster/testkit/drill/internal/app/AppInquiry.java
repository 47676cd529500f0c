package io.roster.testkit.drill.internal.app;

import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.node.admin.internal.probe.StatePage;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.testkit.drill.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Asks the nodes for what no census has: why owners have ended, and what the store holds. */
record AppInquiry(AppCluster cluster, AppFindings findings, long sinceMs) {

  /** Omits the kept states, which may yet be merged. */
  void readHistory() {
    findings.reasons.add(history("").filter(it -> it.cause() != OwnerEnd.KEPT).toList());
  }

  /** The history of all names omits those that were simply released. */
  void explain(List<AppChecker.Lost> lost) {
    Stream<String> byName =
        lost.stream()
            .sorted(Comparator.comparing(it -> !it.isKept()))
            .limit(AppVerdict.TEXT_ROWS_MAX)
            .map(it -> "?name=" + AdminClient.segment(it.name()));
    findings.reasons.add(Stream.concat(Stream.of(""), byName).flatMap(this::history).toList());
  }

  private Stream<HistoryReport.Owner> history(String query) {
    try {
      return cluster.admin().value("/history" + query, HistoryReport.class).owners().stream()
          .filter(it -> it.untilMs() == 0 || it.untilMs() >= sinceMs);
    } catch (CommandFailure _) {
      return Stream.empty(); // the verdict does not depend on the reasons
    }
  }

  /** Waits while states are kept or out of reach, because workers merge them only after a heal. */
  void readStore(Duration patience) throws InterruptedException {
    var _ = Poll.everyMillis(500).until(patience, this::isStoreSettled);
    try {
      findings.add(stored());
    } catch (CommandFailure e) {
      findings.warn("cannot read the kept states and dead letters: " + e.getMessage());
    }
  }

  /**
   * Has a node read all states. {@code onPage} gets their number so far.
   *
   * @throws CommandFailure if the node or its store does not reply
   */
  DeployJudge.Reading readStates(String node, IntConsumer onPage) {
    var unreadable = new ArrayList<StatePage.Unreadable>();
    int states = 0;
    for (String after = ""; ; onPage.accept(states)) {
      StatePage page =
          cluster
              .admin(node)
              .find(NodeProbe.STATES + "?after=" + AdminClient.segment(after), StatePage.class)
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "expected a build with this version of Roster on node %s, got: one without the route %s"
                              .formatted(node, NodeProbe.STATES)));
      unreadable.addAll(page.unreadable());
      states += page.states();
      after = page.next();
      if (after.isEmpty()) {
        return new DeployJudge.Reading(states, unreadable, page.movedIn());
      }
    }
  }

  private boolean isStoreSettled() {
    try {
      NodeProbe.Stored stored = stored();
      return stored.kept().isEmpty() && stored.losses().isEmpty();
    } catch (CommandFailure _) {
      return false;
    }
  }

  private NodeProbe.Stored stored() {
    return cluster.admin().value(NodeProbe.STORED + "?since=" + sinceMs, NodeProbe.Stored.class);
  }
}
