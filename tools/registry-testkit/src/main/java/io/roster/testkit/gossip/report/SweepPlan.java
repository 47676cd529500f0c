package io.roster.testkit.gossip.report;

import io.roster.net.membership.GossipOptions;
import io.roster.testkit.gossip.Anomaly;
import io.roster.testkit.gossip.Lifeguard;
import io.roster.testkit.gossip.Scenario;
import io.roster.testkit.gossip.TrialOptions;
import io.roster.testkit.sim.LinkQuality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The cells of each sweep. */
public final class SweepPlan {

  private static final List<Integer> NODES = List.of(3, 5, 10, 32, 100, 300, 1_000, 3_000, 10_000);
  private static final List<Double> LOSS = List.of(0.0, 0.01, 0.05, 0.1, 0.2, 0.3);
  private static final LinkQuality LAN = LinkQuality.lan().losing(0.01);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** Splits of this many nodes skip the invariants, which would take longer than the run. */
  private static final int CUT_UNCHECKED = 1_000;

  private static final int SLOW_NODES = 4;

  /** Blocks that are shorter and longer than the suspicion timeout. */
  private static final List<Integer> SHORT_BLOCKS_MILLIS = List.of(512, 2_048, 8_192);

  private final List<Cell> cells = new ArrayList<>();

  private SweepPlan() {}

  public static List<Cell> of(Set<Sweep> sweeps) {
    var plan = new SweepPlan();
    for (Sweep sweep : sweeps) {
      switch (sweep) {
        case NODES -> plan.nodes();
        case PRESETS -> plan.presets();
        case ABLATION -> plan.ablation();
        case LOSS -> plan.loss();
        case SPLITS -> plan.splits();
        case RESTART -> plan.restart();
        case CUTS -> plan.cuts();
      }
    }
    return List.copyOf(plan.cells);
  }

  private void nodes() {
    for (int nodes : NODES) {
      for (var scenario : List.of(Scenario.CRASH, Scenario.KILL, Scenario.LEAVE)) {
        add(Sweep.NODES, "lan", trial(nodes, scenario, Duration.ZERO), seeds(nodes, 100, 200));
      }
      // Long enough for a push-pull at every node, which is rarer in large clusters.
      var quiet = nodes > 1_000 ? Duration.ofMinutes(2) : MINUTE;
      add(Sweep.NODES, "lan", trial(nodes, Scenario.QUIET, quiet), seeds(nodes, 10, 20));
    }
  }

  private void presets() {
    for (int nodes : List.of(5, 10, 100, 1_000)) {
      for (String preset : List.of("loopback", "lan", "wan", "memberlist-lan")) {
        var link = preset.equals("wan") ? LinkQuality.wan().losing(0.01) : LAN;
        for (var scenario : List.of(Scenario.CRASH, Scenario.QUIET)) {
          var trial =
              new TrialOptions(
                  nodes, scenario, GossipOptions.preset(preset), link, MINUTE, 1, true);
          int seedsMax = scenario == Scenario.QUIET ? 10 : 50;
          add(Sweep.PRESETS, preset, trial, seeds(nodes, 10, seedsMax));
        }
      }
    }
  }

  private void ablation() {
    for (String preset : List.of("memberlist-lan", "lan")) {
      for (var components : Lifeguard.values()) {
        var gossip = components.of(GossipOptions.preset(preset));
        var trial = new TrialOptions(100, Scenario.SLOW, gossip, LAN, MINUTE, SLOW_NODES, true);
        var name = variant(preset, components);
        add(Sweep.ABLATION, name, trial, 3);
      }
    }
    for (int millis : SHORT_BLOCKS_MILLIS) {
      for (var components : List.of(Lifeguard.SWIM, Lifeguard.ALL, Lifeguard.ROSTER)) {
        var gossip = components.of(GossipOptions.lan());
        var anomaly = new Anomaly(Duration.ofMillis(millis), Anomaly.LONG.runs());
        var trial =
            new TrialOptions(100, Scenario.SLOW, gossip, LAN, MINUTE, SLOW_NODES, anomaly, true);
        var name = variant("lan, %,d ms".formatted(millis), components);
        add(Sweep.ABLATION, name, trial, 2);
      }
    }
  }

  private void loss() {
    for (double share : LOSS) {
      for (int nodes : List.of(10, 100)) {
        for (var scenario : List.of(Scenario.CRASH, Scenario.QUIET)) {
          var link = LinkQuality.lan().losing(share);
          var hold = Duration.ofSeconds(nodes > 10 ? 10 : 60);
          var trial = new TrialOptions(nodes, scenario, GossipOptions.lan(), link, hold, 1, true);
          var variant = "%.0f %% lost".formatted(share * 100);
          int seedsMax = scenario == Scenario.QUIET ? 10 : 100;
          add(Sweep.LOSS, variant, trial, seeds(nodes, 10, seedsMax));
        }
      }
    }
  }

  private void splits() {
    splits(Duration.ofSeconds(10), 100);
    splits(MINUTE, 40);
    splits(Duration.ofHours(1), 5);
  }

  private void splits(Duration hold, int seedsMax) {
    for (int nodes : List.of(3, 5, 10, 100, 1_000)) {
      var trial = trial(nodes, Scenario.CUT, hold);
      add(Sweep.SPLITS, "split of " + text(hold), trial, seeds(nodes, 50, seedsMax));
    }
  }

  private void restart() {
    for (int nodes : List.of(3, 5, 10, 32, 100, 300, 1_000)) {
      add(
          Sweep.RESTART,
          "mass restart",
          trial(nodes, Scenario.RESTART, Duration.ZERO),
          seeds(nodes, 10, 100));
    }
  }

  private void cuts() {
    for (int nodes : List.of(5, 10, 100, 1_000)) {
      add(Sweep.CUTS, "one-way", trial(nodes, Scenario.ONE_WAY, MINUTE), seeds(nodes, 10, 50));
      add(Sweep.CUTS, "partial", trial(nodes, Scenario.PARTIAL, MINUTE), seeds(nodes, 10, 50));
    }
  }

  private void add(Sweep sweep, String variant, TrialOptions trial, int seeds) {
    cells.add(new Cell(Optional.of(sweep), variant, trial, seeds));
  }

  /** Two fifths are on the smaller side of a split. */
  private static TrialOptions trial(int nodes, Scenario scenario, Duration hold) {
    int smaller = Math.max(1, nodes * 2 / 5);
    boolean isChecked = scenario != Scenario.CUT || nodes < CUT_UNCHECKED;
    return new TrialOptions(nodes, scenario, GossipOptions.lan(), LAN, hold, smaller, isChecked);
  }

  /** Returns {@code count} for up to {@code upTo} nodes, and proportionally fewer above. */
  private static int seeds(int nodes, int upTo, int count) {
    return Math.max(1, (int) Math.ceil(count * Math.min(1, (double) upTo / nodes)));
  }

  private static String text(Duration hold) {
    return hold.toHours() > 0 ? hold.toHours() + " h" : hold.toSeconds() + " s";
  }

  static String variant(String preset, Lifeguard components) {
    var name =
        switch (components) {
          case SWIM -> "SWIM";
          case LHA_PROBE -> "+ LHA-Probe";
          case LHA_SUSPICION -> "+ LHA-Suspicion";
          case BUDDY -> "+ Buddy";
          case ALL -> "Lifeguard: all three";
          case ROSTER -> "Roster";
        };
    return preset + ": " + name;
  }
}
