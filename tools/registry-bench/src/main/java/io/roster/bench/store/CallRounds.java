package io.roster.bench.store;

import com.google.common.math.Quantiles;
import io.roster.bench.ResultLines;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The rounds of one cluster's callers, each with its own id. Clusters take turns, because the speed
 * of a machine drifts by more than most changes gain.
 */
final class CallRounds {
  private static final int ROUNDS = 9;

  /** All figures but the rate are for one call. CPU times are in microseconds. */
  record Round(double perSecond, double nodesCpu, double serverCpu, double allocatedBytes) {}

  private final Rig rig;
  private final LoadCluster cluster;
  private final List<Round> rounds = new ArrayList<>();

  private CallRounds(Rig rig, LoadCluster cluster) {
    this.rig = rig;
    this.cluster = cluster;
  }

  /** Returns the results in the order of the clusters. */
  static List<CallRounds> alternate(Rig rig, List<LoadCluster> clusters)
      throws InterruptedException, SQLException {
    for (LoadCluster cluster : clusters) {
      cluster.warmUp();
    }
    var all = clusters.stream().map(cluster -> new CallRounds(rig, cluster)).toList();
    for (int round = 0; round < ROUNDS; round++) {
      for (CallRounds next : all) {
        next.run();
      }
    }
    all.forEach(CallRounds::reportRange);
    return all;
  }

  private void run() throws InterruptedException, SQLException {
    List<ProcessHandle> server = rig.store().serverProcesses();
    double bytesBefore = cluster.sum("allocated");
    double nodesBefore = cluster.sum("cpu");
    long[] serverBefore = server.stream().mapToLong(CallRounds::cpuNanos).toArray();
    double rate = cluster.first().ask("own " + rig.plan().round());
    double nodesNanos = cluster.sum("cpu") - nodesBefore;
    double serverNanos = 0;
    for (int i = 0; i < serverBefore.length; i++) {
      serverNanos += Math.max(0, cpuNanos(server.get(i)) - serverBefore[i]); // it may have exited
    }
    double bytes = cluster.sum("allocated") - bytesBefore;
    double calls = cluster.first().ask("calls");
    rounds.add(new Round(rate, nodesNanos / calls / 1e3, serverNanos / calls / 1e3, bytes / calls));
  }

  private static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  private void reportRange() {
    var rates = rounds.stream().mapToDouble(Round::perSecond).summaryStatistics();
    rig.progress()
        .accept(
            "%s: from %s to %s calls/s in %d rounds"
                .formatted(
                    cluster.first().name(),
                    ResultLines.text(rates.getMin()),
                    ResultLines.text(rates.getMax()),
                    ROUNDS));
  }

  double median(ToDoubleFunction<Round> figure) {
    return Quantiles.median().compute(rounds.stream().mapToDouble(figure).toArray());
  }
}
