package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.stream.IntStream;

/** The first and the last step of many tests on a simulated cluster. */
final class GossipSteps {

  private GossipSteps() {}

  /** Starts nodes that join through the first {@code seeds} addresses. */
  static void startCold(GossipSim cluster, int count, int seeds) {
    var known = IntStream.range(0, seeds).mapToObj(GossipSim::address).toList();
    for (int i = 0; i < count; i++) {
      cluster.start(new NodeId(new NodeName("n" + i), 1), i, known);
    }
  }

  /** Runs until the views have converged, and returns the time. Fails after {@code limit}. */
  static Duration converge(GossipSim cluster, Duration limit) {
    var simulation = cluster.simulation();
    long from = simulation.nowNanos();
    boolean quiet = simulation.reaches(limit, cluster::isConverged);
    try {
      ConvergenceCheck.check(cluster);
    } catch (AssertionError e) {
      throw simulation.failure(String.valueOf(e.getMessage()), e);
    }
    if (!quiet) {
      throw simulation.failure("still not converged after " + limit, null);
    }
    return Duration.ofNanos(simulation.nowNanos() - from);
  }
}
