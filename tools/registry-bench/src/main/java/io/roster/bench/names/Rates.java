package io.roster.bench.names;

import io.roster.bench.FirstMinute;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import io.roster.bench.load.LoadCluster;
import io.roster.bench.load.LoadNode;
import java.time.Duration;
import java.util.ArrayList;

/** Measures the workloads that one JVM, a node or a client, runs against a cluster. */
record Rates(NamesPlan plan, NamesCluster cluster, LoadNode driver, FirstMinute early) {

  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);

  Rates(NamesPlan plan, NamesCluster cluster, LoadNode driver) {
    this(plan, cluster, driver, new FirstMinute());
  }

  /** One window of a warm-up, which returns two rates. */
  interface Work {
    double[] run() throws InterruptedException;
  }

  /** Runs windows of two workloads until their rates are steady or the time is over. */
  Rates warmUp(String first, String second, Duration limit) throws InterruptedException {
    warmUp(first, second, limit, () -> new double[] {warmUpRound(first), warmUpRound(second)});
    var _ = cluster.takeFailed("the warm-up");
    return this;
  }

  void warmUp(String first, String second, Duration limit, Work work) throws InterruptedException {
    var windows = new ArrayList<Steadiness.Window>();
    long begun = System.nanoTime();
    var reported = Duration.ZERO;

    for (boolean isOver = limit.isZero(); !isOver; ) {
      var window = window(work);
      windows.add(window);
      var time = LoadCluster.since(begun);
      boolean isSteady = Steadiness.isSteady(windows);
      isOver = isSteady || time.compareTo(limit) >= 0;
      if (isOver || time.minus(reported).compareTo(REPORT_EVERY) >= 0) {
        reported = time;
        cluster.report(
            "warm-up after %d s: %s %s/s, %s %s/s, JIT at %.0f %%%s"
                .formatted(
                    time.toSeconds(),
                    first,
                    ResultLines.text(window.first()),
                    second,
                    ResultLines.text(window.second()),
                    100 * window.compiling(),
                    isSteady ? ", steady" : isOver ? ", not yet steady" : ""));
      }
    }
  }

  private Steadiness.Window window(Work work) throws InterruptedException {
    long begun = System.nanoTime();
    double compiled = cluster.sum("compiling");
    double[] rates = work.run();
    double millis = LoadCluster.since(begun).toMillis();
    return new Steadiness.Window(
        rates[0], rates[1], (cluster.sum("compiling") - compiled) / millis);
  }

  /** Runs three rounds. Throws if anything failed. */
  Rounds rate(String workload) throws Exception {
    var rate = Rounds.repeat(NamesCluster.ROUNDS, () -> round(workload));
    long failed = cluster.takeFailed("the rounds");
    if (failed > 0) {
      throw new IllegalStateException(
          "expected no failure, got: %d, beside %s successes a second".formatted(failed, rate));
    }
    return rate.withFirstMinute(early.of(workload));
  }

  double warmUpRound(String workload) throws InterruptedException {
    double rate = round(workload);
    early.add(workload, rate);
    return rate;
  }

  private double round(String workload) throws InterruptedException {
    return driver.ask(workload + " " + plan.round());
  }
}
