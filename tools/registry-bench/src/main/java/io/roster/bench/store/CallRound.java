package io.roster.bench.store;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * A round of callers that each have their own id. All figures but the rate are for one call. CPU
 * times are in microseconds.
 */
record CallRound(double perSecond, double nodesCpu, double serverCpu, double allocatedBytes) {

  static final Duration ROUND_TRIP = Duration.ofMillis(2);

  static CallRound measure(Rig rig, LoadCluster cluster) throws InterruptedException, SQLException {
    List<ProcessHandle> server = rig.store().serverProcesses();
    double bytesBefore = cluster.sum("allocated");
    double nodesBefore = cluster.sum("cpu");
    long[] serverBefore = server.stream().mapToLong(CallRound::cpuNanos).toArray();
    double rate = cluster.ownIdsRate();
    double nodesNanos = cluster.sum("cpu") - nodesBefore;
    double serverNanos = 0;
    for (int i = 0; i < serverBefore.length; i++) {
      serverNanos += Math.max(0, cpuNanos(server.get(i)) - serverBefore[i]); // it may have exited
    }
    double bytes = cluster.sum("allocated") - bytesBefore;
    double calls = cluster.first().ask("calls");
    return new CallRound(rate, nodesNanos / calls / 1e3, serverNanos / calls / 1e3, bytes / calls);
  }

  /** The rate while each round trip to the database takes {@link #ROUND_TRIP} longer. */
  static double distantRate(LoadCluster cluster) throws InterruptedException {
    double rate;
    double delayed;
    try {
      var _ = cluster.askAll("delay " + ROUND_TRIP);
      rate = cluster.ownIdsRate();
    } finally {
      delayed = cluster.sum("delay " + Duration.ZERO);
    }
    checkState(delayed != 0, "no round trip was delayed: expected a URL without socketFactory");
    return rate;
  }

  private static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }
}
