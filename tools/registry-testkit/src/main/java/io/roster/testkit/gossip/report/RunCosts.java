package io.roster.testkit.gossip.report;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Estimates the duration of a run from earlier runs. */
final class RunCosts {

  /** The initial estimate for simulating one node for one second. */
  private static final double FIRST_GUESS_NANOS = 150_000;

  private final Map<Cell, Spent> own = new HashMap<>();
  private final TreeMap<Integer, Spent> spent = new TreeMap<>();

  private record Spent(double nodeSeconds, double nanos) {

    Spent plus(Spent other) {
      return new Spent(nodeSeconds + other.nodeSeconds, nanos + other.nanos);
    }

    double each() {
      return nanos / nodeSeconds;
    }
  }

  void add(Cell cell, long nanos) {
    var run = new Spent(cell.nodeSeconds(), nanos);
    own.merge(cell, run, Spent::plus);
    spent.merge(cell.options().nodes(), run, Spent::plus);
  }

  /**
   * Uses runs of the same cell, or else of the closest cluster that is not larger. The cost per
   * node grows with the cluster because of cache misses.
   */
  double nanos(Cell cell) {
    var same = own.get(cell);
    if (same != null) {
      return cell.nodeSeconds() * same.each();
    }
    var known = spent.floorEntry(cell.options().nodes());
    if (known == null) {
      return cell.nodeSeconds() * FIRST_GUESS_NANOS;
    }
    double growth = Math.sqrt((double) cell.options().nodes() / known.getKey());
    return cell.nodeSeconds() * known.getValue().each() * growth;
  }
}
