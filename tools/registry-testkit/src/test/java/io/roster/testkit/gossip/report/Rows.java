package io.roster.testkit.gossip.report;

import io.roster.net.membership.GossipOptions;
import io.roster.testkit.gossip.Scenario;
import io.roster.testkit.gossip.TrialOptions;
import io.roster.testkit.gossip.TrialResult;
import io.roster.testkit.sim.LinkQuality;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Builds rows without running a simulation. */
final class Rows {

  private Rows() {}

  /** One run for each of {@code millis}, which is used for all times of that run. */
  static CellResult row(Sweep sweep, Scenario scenario, int nodes, long... millis) {
    return row(Optional.of(sweep), scenario, nodes, millis);
  }

  /** A row that belongs to no sweep. */
  static CellResult own(Scenario scenario, int nodes, long... millis) {
    return row(Optional.empty(), scenario, nodes, millis);
  }

  static CellResult seen(
      Sweep sweep, Scenario scenario, int nodes, long falseAtHealthy, double bytes) {
    var options = options(scenario, nodes);
    var figures =
        new TrialResult(
            1,
            List.of(),
            List.of(),
            List.of(),
            falseAtHealthy,
            falseAtHealthy,
            0,
            bytes,
            10,
            List.of());
    return new CellResult(
        new Cell(Optional.of(sweep), "lan", options, 1), List.of(figures), List.of());
  }

  private static TrialOptions options(Scenario scenario, int nodes) {
    return new TrialOptions(
        nodes, scenario, GossipOptions.lan(), LinkQuality.lan(), Duration.ofSeconds(10), 1, true);
  }

  private static CellResult row(
      Optional<Sweep> sweep, Scenario scenario, int nodes, long... millis) {
    var options = options(scenario, nodes);
    var runs =
        Arrays.stream(millis)
            .mapToObj(
                time ->
                    new TrialResult(
                        1,
                        List.of(time * 1_000),
                        List.of(time),
                        List.of(time),
                        0,
                        0,
                        scenario == Scenario.SLOW ? 4 : 0,
                        1_000,
                        10,
                        List.of(time)))
            .toList();
    return new CellResult(
        new Cell(sweep, "lan", options, Math.max(1, millis.length)), runs, List.of());
  }
}
