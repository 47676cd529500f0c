package io.roster.testkit.drill;

import io.roster.testkit.agent.AgentLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs traffic on all nodes throughout a partition drill, and checks it in each phase. Confined to
 * the drill's thread.
 */
public final class Traffic {

  /** A silent connection takes seven seconds to be noticed, and Hazelcast twice as long. */
  private static final Duration WITHIN = Duration.ofSeconds(40);

  private static final Duration POLL = Duration.ofMillis(200);

  /** More successes than can have been under way when a phase began. */
  private static final int TIMES = 5;

  private static final int EXAMPLES_MAX = 5;

  private final AgentDrillCluster cluster;
  private final TrafficChecker checker;
  private final Consumer<String> progress;
  private final List<String> complaints = new ArrayList<>();
  private long phaseNanos;
  private long resumedMillis;

  /** Traffic that has not begun. */
  public Traffic(AgentDrillCluster cluster, Split split, Consumer<String> progress) {
    this.cluster = cluster;
    this.checker = new TrafficChecker(split);
    this.progress = progress;
  }

  void start() throws InterruptedException {
    cluster.onTraffic(checker::on);
    order("start");
    beginPhase();
    awaitWorking("before the cut", false);
  }

  void beginPhase() {
    checker.beginPhase();
    phaseNanos = System.nanoTime();
  }

  void awaitResumed() throws InterruptedException {
    awaitWorking("during the cut", true);
    resumedMillis = Duration.ofNanos(System.nanoTime() - phaseNanos).toMillis();
  }

  /** Stops the traffic, and adds its figures and complaints to {@code verdict}. */
  PartitionVerdict finish(PartitionVerdict verdict) throws InterruptedException {
    beginPhase();
    awaitWorking("after the heal", false);
    order("stop");
    complain(
        "at the end",
        awaitNone(
            () -> {
              order("state");
              return checker.disagreements();
            }));
    complain("traffic", checker.faults());
    var figures = checker.counts();
    figures.put("resumedMs", resumedMillis);
    return verdict.withTraffic(figures, complaints);
  }

  private void awaitWorking(String phase, boolean isCut) throws InterruptedException {
    progress.accept("waiting for calls, names, locks and publications to work " + phase);
    complain("not working " + phase, awaitNone(() -> checker.notWorking(isCut, TIMES)));
  }

  private static List<String> awaitNone(Supplier<List<String>> problems)
      throws InterruptedException {
    long deadline = System.nanoTime() + WITHIN.toNanos();
    var left = problems.get();
    while (!left.isEmpty() && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL);
      left = problems.get();
    }
    return left;
  }

  private void complain(String context, List<String> problems) {
    if (!problems.isEmpty()) {
      complaints.add(
          "%s (%d): %s"
              .formatted(
                  context,
                  problems.size(),
                  problems.stream().limit(EXAMPLES_MAX).collect(Collectors.joining("; "))));
    }
  }

  private void order(String what) {
    cluster.writeAll(AgentLine.of("traffic", what));
  }
}
