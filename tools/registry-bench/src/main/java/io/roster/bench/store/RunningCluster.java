package io.roster.bench.store;

import io.roster.bench.load.BenchStore;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.Plan;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The measurements on one cluster of Roster with running ids. It starts when the first is needed.
 * The kill must be the last.
 */
final class RunningCluster implements AutoCloseable {

  static final String TITLE = "roster";

  /** Microseconds. */
  record Latency(double plain, double stored) {}

  record FirstCalls(double perSecond, double bytesPerId) {}

  /** Seconds. */
  record Join(double share, double longestCall) {}

  /** Seconds. */
  record Kill(double sample, double all, double longestOtherCall) {}

  final Once<Latency> latency = new Once<>(this::measureLatency);
  final Once<FirstCalls> firstCalls = new Once<>(this::measureFirstCalls);
  final Once<Join> join = new Once<>(this::measureJoin);
  final Once<Kill> kill = new Once<>(this::measureKill);

  private final Rig rig;
  private final Plan plan;
  private final Once<LoadCluster> started = new Once<>(this::start);
  private final Once<LoadCluster> warmForNewIds = new Once<>(this::warmUpNewIds);
  private BenchStore.@Nullable Space space;
  private @Nullable LoadCluster opened;

  RunningCluster(Rig rig) {
    this.rig = rig;
    this.plan = rig.plan();
  }

  LoadCluster cluster() throws Exception {
    return started.get();
  }

  private LoadCluster start() throws Exception {
    space = rig.store().newSpace();
    opened = new LoadCluster(rig, TITLE, StoreNode.class, space);
    opened.start();
    return opened;
  }

  private LoadCluster warmUpNewIds() throws Exception {
    var cluster = started.get();
    cluster.warmUpNewIds();
    return cluster;
  }

  private Latency measureLatency() throws Exception {
    var cluster = started.get();
    cluster.warmUp();
    return new Latency(medianMicros(cluster, "plain"), medianMicros(cluster, "stored"));
  }

  private double medianMicros(LoadCluster cluster, String kind) throws InterruptedException {
    String request = kind + " " + plan.round().dividedBy(2);
    cluster.warmUp("µs for a " + kind + " call", request, plan.warmUp().dividedBy(8));
    return cluster.median(request);
  }

  double ownIdsRate() throws Exception {
    return started.get().ownIdsRate();
  }

  private FirstCalls measureFirstCalls() throws Exception {
    var cluster = warmForNewIds.get();
    double bytesBefore = cluster.sum("heap");
    double runningBefore = cluster.sum("running");
    double rate = cluster.first().ask("new " + plan.ids());
    var _ = cluster.first().ask("keep");
    var _ = cluster.askAll("published " + plan.ids());
    double bytes = cluster.sum("heap") - bytesBefore;
    // Ids of the warm-up may have been passivated meanwhile.
    double ids = Math.min(plan.ids(), cluster.sum("running") - runningBefore);
    var _ = cluster.first().ask("sample");
    return new FirstCalls(rate, bytes / Math.max(1, ids));
  }

  double passivatedRate() throws Exception {
    var cluster = warmForNewIds.get();
    double rate = cluster.first().ask("brief " + plan.ids());
    var _ = cluster.first().ask("passivated");
    var _ = cluster.first().ask("sample");
    var _ = cluster.first().ask("passivated");
    return rate;
  }

  /** Calls every id again, which checks its value and keeps it running. */
  private LoadCluster withRunningIds() throws Exception {
    var _ = firstCalls.get();
    var cluster = started.get();
    var _ = cluster.first().ask("touch");
    var _ = cluster.first().ask("placed");
    return cluster;
  }

  private Join measureJoin() throws Exception {
    var cluster = withRunningIds();
    var first = cluster.first();
    rig.progress().accept(TITLE + ": a fourth node joins");
    var _ = first.ask("probe");
    var joined = cluster.add();
    double seconds;
    double longest;
    try {
      var _ = joined.awaitReady();
      long ready = System.nanoTime();
      var _ = joined.ask("runs " + Math.round(first.ask("share " + joined.name())));
      seconds = LoadCluster.secondsSince(ready);
      Thread.sleep(plan.round().dividedBy(2));
    } finally {
      longest = first.ask("longest");
    }
    var _ = first.ask("touch");
    var _ = joined.ask("leave");
    cluster.exit(joined);
    var _ = cluster.askAll("members " + LoadCluster.NODES);
    return new Join(seconds, longest);
  }

  private Kill measureKill() throws Exception {
    var cluster = withRunningIds();
    var first = cluster.first();
    var victim = cluster.second();
    long ids = Math.round(first.ask("doom " + victim.name()));
    rig.progress().accept("%s: kill -9 of a node with %d ids".formatted(TITLE, ids));
    var _ = first.ask("probe");
    long begun = System.nanoTime();
    cluster.kill(victim);
    var _ = first.ask("recover-sample");
    double sample = LoadCluster.secondsSince(begun);
    var _ = first.ask("recover-all");
    double all = LoadCluster.secondsSince(begun);
    // The names of the killed node may be removed later, which can delay other calls.
    Thread.sleep(plan.round().multipliedBy(2));
    return new Kill(sample, all, first.ask("longest"));
  }

  /** Stops the nodes, so that they take no processor time from the next measurement. */
  @Override
  public void close() throws SQLException {
    try (var _ = space;
        var _ = opened) {
      space = null;
      opened = null;
    }
  }
}
