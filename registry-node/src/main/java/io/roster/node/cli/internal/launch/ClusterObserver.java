package io.roster.node.cli.internal.launch;

import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.admin.NodeView.Members;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.launch.ClusterLayout.Port;
import io.roster.node.cli.internal.launch.ClusterReport.Side;
import io.roster.node.cli.internal.launch.ClusterRunner.Shape;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.quorum.internal.QuorumHealth;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Applies a fault, and reads from the nodes' admin ports what follows. Thread-safe: if another
 * fault comes first, both reports wait for the nodes to settle after that one.
 */
final class ClusterObserver {

  static final Duration SETTLE_MAX = Duration.ofMinutes(2);

  private static final Duration POLL = Duration.ofMillis(250);

  /** For supervisors and conflicts, after the nodes agree on the sides. */
  private static final Duration REACTION = Duration.ofMillis(1_500);

  /** A quorum frees a lost node's names only when its lease has run out. */
  private static final Duration TAKEOVER = TenureTiming.EXPIRY.plus(REACTION);

  /** A report waits for the end of a lease that is no longer than this, as of an election. */
  private static final Duration LEASE_WAIT_MAX = Duration.ofSeconds(30);

  private final ClusterLayout layout;
  private final ClusterRunner runner;

  /** By node. It stands in for a node that is paused. */
  private final Map<String, NodeHoldings> lastRead = new ConcurrentHashMap<>();

  ClusterObserver(ClusterLayout layout, ClusterRunner runner) {
    this.layout = layout;
    this.runner = runner;
  }

  ClusterReport apply(String verb, ClusterFault fault) throws IOException, InterruptedException {
    Shape shape = runner.shape();
    Map<String, NodeHoldings> before = holdings(shape, new ArrayList<>());
    shape.paused().forEach(it -> before.put(it, lastRead.getOrDefault(it, NodeHoldings.NONE)));
    Set<HistoryReport.Owner> earlier = ends(shape);
    long startMs = System.currentTimeMillis();
    runner.apply(fault);
    long start = System.nanoTime();
    long settled = start;
    while (true) {
      Thread.sleep(POLL);
      shape = runner.shape();
      List<String> problems = problems(shape);
      long now = System.nanoTime();
      settled = problems.isEmpty() ? settled : now;
      boolean isLate = now - start > SETTLE_MAX.toNanos();
      if (isLate || now - settled > REACTION.toNanos()) {
        Map<String, NodeHoldings> after = holdings(shape, problems);
        if (!isLate && awaitsExpiry(shape, after)) {
          settled = now;
          continue;
        }
        List<HistoryReport.Owner> ends =
            ends(shape).stream()
                .filter(
                    it ->
                        it.cause() == OwnerEnd.KEPT
                            ? !earlier.contains(it)
                            : it.untilMs() >= startMs)
                .toList();
        var names = NameOutcome.explained(NameOutcome.between(before, after, shape.paused()), ends);
        boolean mayChange =
            now - settled < TAKEOVER.toNanos() && names.stream().anyMatch(NameOutcome::mayChange);
        if (isLate || (problems.isEmpty() && !mayChange)) {
          return new ClusterReport(
              verb, fault.headline(), sides(shape, after), names, String.join("; ", problems));
        }
      }
    }
  }

  private Map<String, NodeHoldings> holdings(Shape shape, List<String> problems) {
    var all = new HashMap<String, NodeHoldings>();
    boolean hasMajority = runner.hasVoters() && shape.sides().stream().anyMatch(this::isMajority);
    for (List<String> side : shape.sides()) {
      for (String node : side) {
        try {
          var read = NodeHoldings.read(node, admin(node));
          all.put(node, hasMajority && !isMajority(side) ? read.withoutLeases() : read);
        } catch (CommandFailure e) {
          problems.add(node + " does not list its names: " + e.getMessage());
        }
      }
    }
    lastRead.keySet().retainAll(shape.paused());
    lastRead.putAll(all);
    return all;
  }

  private boolean awaitsExpiry(Shape shape, Map<String, NodeHoldings> holdings) {
    return shape.sides().stream()
        .filter(side -> !runner.hasVoters() || isMajority(side))
        .anyMatch(
            side ->
                holdings
                    .getOrDefault(side.getFirst(), NodeHoldings.NONE)
                    .awaitsExpiry(side, LEASE_WAIT_MAX));
  }

  /** The owners of lost names, as each side remembers them. */
  private Set<HistoryReport.Owner> ends(Shape shape) {
    var all = new LinkedHashSet<HistoryReport.Owner>();
    for (List<String> side : shape.sides()) {
      try {
        all.addAll(admin(side.getFirst()).value("/history", HistoryReport.class).owners());
      } catch (CommandFailure _) {
        // The report then lacks these reasons.
      }
    }
    return all;
  }

  private List<String> problems(Shape shape) {
    var problems = new ArrayList<String>();
    for (List<String> side : shape.sides()) {
      for (String node : side) {
        try {
          problem(admin(node), side).ifPresent(it -> problems.add(node + " " + it));
        } catch (CommandFailure _) {
          problems.add(node + " does not reply");
        }
      }
    }
    return problems;
  }

  private Optional<String> problem(AdminClient admin, List<String> side) {
    Members view = admin.value("/members", Members.class);
    List<MemberRow> up = view.members().stream().filter(MemberRow::isUp).toList();
    List<String> seen = up.stream().map(MemberRow::name).toList();
    if (!seen.stream().filter(layout.names()::contains).toList().equals(side)) {
      return Optional.of("sees " + String.join(",", seen));
    } else if (!view.viewsAgree() || !up.stream().allMatch(MemberRow::linked)) {
      return Optional.of("is still connecting");
    } else if (runner.hasVoters()
        && admin.value("/quorum", QuorumHealth.class).held() != isMajority(side)) {
      return Optional.of(isMajority(side) ? "has no quorum yet" : "still has the quorum");
    }
    return Optional.empty();
  }

  private boolean isMajority(List<String> side) {
    return side.size() > layout.size() / 2;
  }

  private List<Side> sides(Shape shape, Map<String, NodeHoldings> holdings) {
    var sides = new ArrayList<Side>();
    var absent = new ArrayList<>(layout.names());
    for (List<String> side : shape.sides()) {
      String quorum = isMajority(side) ? "has the quorum" : "has no quorum";
      int names = NodeHoldings.visibleOn(side, holdings);
      sides.add(new Side(side, names, runner.hasVoters() ? quorum : "up"));
      absent.removeAll(side);
    }
    absent.forEach(
        it -> sides.add(new Side(List.of(it), 0, shape.paused().contains(it) ? "paused" : "down")));
    return sides;
  }

  private AdminClient admin(String node) {
    return ClusterLayout.client(layout.node(node).port(Port.ADMIN));
  }
}
