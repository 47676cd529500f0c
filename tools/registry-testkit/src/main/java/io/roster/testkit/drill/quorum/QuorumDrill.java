package io.roster.testkit.drill.quorum;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.contest.ContestModule;
import io.roster.testkit.contest.Observation;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.drill.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Cuts and heals the network of a cluster with a quorum, while all nodes compete for names, locks
 * and workers. Each stage lasts until its goals are reached, so a slow machine only takes longer.
 *
 * <p>The nodes record when each owner was certainly alive.
 */
public final class QuorumDrill {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration GOAL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration STAGE_MIN = Duration.ofSeconds(2);
  private static final Poll POLL = Poll.everyMillis(100);

  private final QuorumDrillOptions options;
  private final JvmHosts hosts;
  private final Consumer<String> progress;
  private final QuorumHistory history = new QuorumHistory();
  private final NodeReplies replies = new NodeReplies();
  private final List<JvmNode> nodes = new ArrayList<>();

  /** The caller closes {@code hosts}. */
  public QuorumDrill(QuorumDrillOptions options, JvmHosts hosts, Consumer<String> progress) {
    this.options = options;
    this.hosts = hosts;
    this.progress = progress;
  }

  public QuorumVerdict run() throws InterruptedException {
    startNodes();
    progress.accept("competing for names, locks and workers");
    writeAll(AgentLine.of("start", nodes.size(), options.partition().names()));
    if (stage(Stage.Kind.WHOLE, STAGE_MIN).missed().isEmpty()) {
      writeAll(AgentLine.of("take-over"));
      cut();
      if (options.partition().flap().isPositive()) {
        flap();
      }
      heal();
    }
    flush();
    var verdict = QuorumChecker.check(options, history);
    verdict.complaints().forEach(complaint -> progress.accept("complaint: " + complaint));
    return verdict;
  }

  /** The HTML report of the run that returned {@code verdict}. */
  public String report(QuorumVerdict verdict) {
    return QuorumReport.html(options, history, verdict);
  }

  private void startNodes() throws InterruptedException {
    var voters = NetnsHosts.firstNames(options.voters());
    progress.accept(
        "starting %d nodes with the voters %s".formatted(options.nodes().size(), voters));
    for (int node : options.nodes()) {
      var launch =
          hosts
              .launch(node, List.of("--quorum=" + voters))
              .withJvmOptions(List.of(ContestModule.enable(node)));
      nodes.add(
          hosts.start(node, launch, line -> AgentLine.parse(line).ifPresent(it -> on(node, it))));
    }
    for (var node : nodes) {
      node.awaitReady(START_TIMEOUT);
    }
  }

  private void on(int node, AgentLine line) {
    if (line.verb().equals("flushed")) {
      replies.on(line);
    } else {
      history.add(Observation.parse(node, line));
    }
  }

  private void cut() throws InterruptedException {
    progress.accept(
        "cutting the network: %s; side with the majority: %s"
            .formatted(
                options.split(), options.majority().isEmpty() ? "none" : options.majority()));
    hosts.split(options.split());
    var cut = stage(Stage.Kind.CUT, Duration.ZERO);
    if (cut.missed().isEmpty()) {
      progress.accept("every side has settled; holding the cut");
      var left = options.partition().hold().minusNanos(cut.to() - cut.from());
      stage(Stage.Kind.HELD, left.compareTo(STAGE_MIN) > 0 ? left : STAGE_MIN);
    }
  }

  private void flap() throws InterruptedException {
    var interval = options.partition().flap();
    progress.accept("healing and cutting every %d ms".formatted(interval.toMillis()));
    long from = System.nanoTime();
    var hold = options.partition().hold();
    Poll.everyMillis(0)
        .until(
            hold.plus(GOAL_TIMEOUT),
            () -> {
              hosts.heal();
              Thread.sleep(interval);
              hosts.split(options.split());
              Thread.sleep(interval);
              return System.nanoTime() - from >= hold.toNanos()
                  && missing(Stage.Kind.FLAPPING, from).isEmpty();
            });
    long to = System.nanoTime();
    history.add(new Stage(Stage.Kind.FLAPPING, from, to, to, missing(Stage.Kind.FLAPPING, from)));
  }

  private void heal() throws InterruptedException {
    progress.accept("healing the network");
    hosts.heal();
    if (stage(Stage.Kind.HEALED, Duration.ZERO).missed().isEmpty()) {
      progress.accept("every node has recovered");
      // Faults of the merge can show after the first grants.
      Thread.sleep(STAGE_MIN);
      stage(Stage.Kind.END, Duration.ZERO);
    }
  }

  /** Waits for the goals of a stage, and then for the rest of {@code least}. */
  private Stage stage(Stage.Kind kind, Duration least) throws InterruptedException {
    long from = System.nanoTime();
    boolean isReached = POLL.until(GOAL_TIMEOUT, () -> missing(kind, from).isEmpty());
    var missed = isReached ? List.<String>of() : missing(kind, from);
    long reached = System.nanoTime();
    Thread.sleep(least.minusNanos(reached - from));
    var stage = new Stage(kind, from, reached, System.nanoTime(), missed);
    history.add(stage);
    return stage;
  }

  private List<String> missing(Stage.Kind kind, long since) {
    nodes.forEach(JvmNode::requireAlive);
    return StageGoals.missing(options, history, kind, since);
  }

  private void flush() throws InterruptedException {
    for (var node : nodes) {
      replies.ask(node, "flush").await(GOAL_TIMEOUT, "node " + node.name());
    }
  }

  private void writeAll(AgentLine line) {
    nodes.forEach(node -> node.writeLine(line.toString()));
  }
}
