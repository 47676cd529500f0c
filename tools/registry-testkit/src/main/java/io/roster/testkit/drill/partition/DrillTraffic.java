package io.roster.testkit.drill.partition;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.Split;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs traffic on all nodes throughout a partition drill, and checks it in each phase. */
public final class DrillTraffic {

  /** Links detect a silent connection in seven seconds. Hazelcast takes twice as long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  /** More than the operations that can be in flight when a phase starts. */
  private static final int TIMES = 5;

  private static final int EXAMPLES_MAX = 5;

  private final AgentDrillCluster cluster;
  private final TrafficChecker checker;
  private final Consumer<String> progress;
  private final List<String> complaints = new ArrayList<>();
  private long phaseNanos;
  private long resumedMillis;

  /** The counts by JSON key, and the violations. */
  record Result(Map<String, Long> figures, List<String> complaints) {
    static final Result NONE = new Result(Map.of(), List.of());
  }

  public DrillTraffic(AgentDrillCluster cluster, Split split, Consumer<String> progress) {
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

  /** Stops the traffic. */
  Result finish() throws InterruptedException {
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
    return new Result(figures, complaints);
  }

  private void awaitWorking(String phase, boolean isCut) throws InterruptedException {
    progress.accept("waiting for calls, names, locks and publications to work " + phase);
    complain("not working " + phase, awaitNone(() -> checker.notWorking(isCut, TIMES)));
  }

  private static List<String> awaitNone(Supplier<List<String>> problems)
      throws InterruptedException {
    return Poll.everyMillis(200).until(TIMEOUT, () -> problems.get().isEmpty())
        ? List.of()
        : problems.get();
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
