package io.roster.bench.store;

import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.LoadNode;
import io.roster.bench.load.Plan;
import io.roster.bench.load.Rig;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The measurements on one cluster of Roster with running ids. It starts when the first is needed.
 * The join and the kill must be the last.
 */
final class RunningCluster implements AutoCloseable {

  static final String TITLE = "roster";

  /** Microseconds. */
  record Latency(double plain, double stored) {}

  private record FirstCalls(double perSecond, double bytesPerId) {}

  /** Seconds. */
  record Join(double share, double longestCall) {}

  /** Seconds. */
  record Kill(double sample, double all, double longestOtherCall) {}

  private final Rig rig;
  private final Plan plan;
  private final Once<LoadCluster> started = new Once<>(this::start);
  private final Once<FirstCalls> weighed = new Once<>(this::weighFirstCalls);
  private final Once<LoadCluster> kept = new Once<>(this::keepNewIds);
  private int firstCallRounds;
  private @Nullable LoadCluster opened;

  RunningCluster(Rig rig) {
    this.rig = rig;
    this.plan = rig.plan();
  }

  private LoadCluster start() throws Exception {
    opened = new LoadCluster(rig, TITLE, StoreNode.class);
    opened.start();
    return opened;
  }

  RoundSeries<Latency> latency() {
    String time = " " + plan.round().dividedBy(4);
    return new RoundSeries<>(
        TITLE,
        () -> {
          var cluster = started.get();
          cluster.warmUp();
          for (String kind : List.of("plain", "stored")) {
            cluster.warmUp(
                "µs for a " + kind + " call", List.of(kind + time), plan.warmUp().dividedBy(8));
          }
        },
        () -> {
          var first = started.get().first();
          return new Latency(first.ask("plain" + time), first.ask("stored" + time));
        });
  }

  RoundSeries<CallRound> ownIds() {
    return new RoundSeries<>(TITLE, this::warmUp, () -> CallRound.measure(rig, started.get()));
  }

  /** Adds the first minute to the rates of {@link #ownIds}. */
  Rounds withFirstMinute(Rounds rates) throws Exception {
    return rates.withFirstMinute(started.get().firstMinute());
  }

  RoundSeries<Double> distant() {
    return new RoundSeries<>(TITLE, this::warmUp, () -> CallRound.distantRate(started.get()));
  }

  /** The first round also measures the heap, before the nodes' tables have grown. */
  RoundSeries<Double> firstCalls() {
    return new RoundSeries<>(
        TITLE,
        this::warmUpNewIds,
        () -> firstCallRounds++ == 0 ? weighed.get().perSecond() : started.get().newIdsRate());
  }

  RoundSeries<Double> passivated() {
    return new RoundSeries<>(TITLE, this::warmUpNewIds, () -> started.get().passivatedRate());
  }

  RoundSeries<Join> joins() {
    return new RoundSeries<>(TITLE, this::warmUpNewIds, this::measureJoin);
  }

  RoundSeries<Kill> kills() {
    return new RoundSeries<>(TITLE, this::warmUpNewIds, this::measureKill);
  }

  double bytesPerId() throws Exception {
    warmUpNewIds();
    return weighed.get().bytesPerId();
  }

  private void warmUp() throws Exception {
    started.get().warmUp();
  }

  private void warmUpNewIds() throws Exception {
    started.get().warmUpNewIds();
  }

  private FirstCalls weighFirstCalls() throws Exception {
    var cluster = started.get();
    double bytesBefore = cluster.sum("heap");
    double runningBefore = cluster.sum("running");
    double rate = cluster.first().ask("new " + plan.ids());

    var _ = cluster.askAll("published " + plan.ids());
    double bytes = cluster.sum("heap") - bytesBefore;
    // Ids of the warm-up may have been passivated meanwhile.
    double ids = Math.min(plan.ids(), cluster.sum("running") - runningBefore);
    cluster.dropNewIds();
    return new FirstCalls(rate, bytes / Math.max(1, ids));
  }

  private LoadCluster keepNewIds() throws Exception {
    warmUpNewIds();
    var first = started.get().first();
    var _ = first.ask("new " + plan.ids());
    var _ = first.ask("keep");
    return started.get();
  }

  /**
   * Replaces a killed node, and calls every id again, which checks its value and keeps it running.
   */
  private LoadCluster withRunningIds() throws Exception {
    var cluster = kept.get();
    cluster.start();
    var _ = cluster.first().ask("copies");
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
    try {
      Join join = awaitShare(first, joined);
      var _ = first.ask("touch");
      var _ = joined.ask("leave");
      return join;
    } finally {
      cluster.exit(joined);
    }
  }

  private Join awaitShare(LoadNode first, LoadNode joined) throws InterruptedException {
    double seconds;
    double longest;
    try {
      var _ = joined.awaitReady();
      long ready = System.nanoTime();
      var _ = joined.ask("runs " + Math.round(first.ask("share " + joined.name())));
      seconds = Harness.secondsSince(ready);
      Thread.sleep(plan.round().dividedBy(2));
    } finally {
      longest = first.ask("longest");
    }
    return new Join(seconds, longest);
  }

  private Kill measureKill() throws Exception {
    var cluster = withRunningIds();
    var first = cluster.first();
    // The two survivors are the same warm JVMs in every round.
    var victim = cluster.last();
    long ids = Math.round(first.ask("doom " + victim.name()));
    rig.progress().accept("%s: kill -9 of a node with %d ids".formatted(TITLE, ids));
    var _ = first.ask("probe");
    long begun = System.nanoTime();
    cluster.kill(victim);
    var _ = first.ask("recover-sample");
    double sample = Harness.secondsSince(begun);
    var _ = first.ask("recover-all");
    double all = Harness.secondsSince(begun);
    // The names of the killed node may be removed later, which can delay other calls.
    Thread.sleep(plan.round().multipliedBy(2));
    return new Kill(sample, all, first.ask("longest"));
  }

  /** Stops the nodes, so that they take no processor time from the next measurement. */
  @Override
  public void close() throws SQLException {
    try (var _ = opened) {
      opened = null;
    }
  }
}
