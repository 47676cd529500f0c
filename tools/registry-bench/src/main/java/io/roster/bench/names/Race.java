package io.roster.bench.names;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.Rounds;
import io.roster.bench.load.Figures;
import io.roster.bench.load.NameRounds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * All nodes try to register the same names at the same time.
 *
 * @param owners the most nodes that were granted one name
 * @param rate the names that are decided in a second
 */
record Race(double owners, Rounds rate) {

  private static final int NAMES = NameRounds.PROCESSES;
  private static final int WARM_UPS = 10;

  /** Lets every node start its callers first. */
  private static final Duration LEAD = Duration.ofMillis(100);

  /** The most owners in any race, and the rates of the last three. The winners keep their names. */
  static Race run(NamesCluster cluster, boolean warmsUp) throws InterruptedException {
    var rates = new double[NamesCluster.ROUNDS];
    var wins = new long[cluster.size()];
    double owners = 0;
    for (int i = 0; i < rates.length + (warmsUp ? WARM_UPS : 0); i++) {
      String request = "race " + i + " " + (System.nanoTime() + LEAD.toNanos());
      List<double[]> results = cluster.ask(_ -> request);
      Race race = of(results);
      owners = Math.max(owners, race.owners);
      rates[i % rates.length] = race.rate.median();
      Arrays.setAll(
          wins, node -> wins[node] + (long) Arrays.stream(results.get(node), 0, NAMES).sum());
    }
    cluster.report("names won by each node: " + Arrays.toString(wins));
    return new Race(owners, Rounds.of(rates));
  }

  /** From each node's result of {@link NameRounds#race}. Throws if nobody has won a name. */
  static Race of(List<double[]> nodes) {
    int names = nodes.getFirst().length - 1;
    var owners =
        IntStream.range(0, names)
            .mapToDouble(name -> nodes.stream().mapToDouble(node -> node[name]).sum())
            .summaryStatistics();
    checkState(owners.getMin() != 0, "expected a winner for every name, got: a name without one");
    return new Race(owners.getMax(), Rounds.of(names / Figures.worst(nodes)[names]));
  }
}
