package io.roster.testkit.command;

import com.google.common.collect.Range;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.WorkerDrill;
import io.roster.testkit.drill.workers.WorkerDrillOptions;
import io.roster.testkit.drill.workers.WorkerFault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill workers}. */
@Command(
    name = "workers",
    description = {
      "Injects faults into nodes while clients write to workers, then checks every worker's state.",
      "Exit code 0 only if every acknowledged write is present, once and in order, every worker"
          + " runs once, and no reply took too long: 1.5 s after a kill, 3 s after a pause or a"
          + " split, 1 s after a node joined or left. During a rolling restart, no call may fail.",
      "split and link need Linux network namespaces: root, or a user who may create namespaces."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class WorkerDrillCommand implements RosterCommand {

  @Mixin private final DrillRunner runner = new DrillRunner();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      defaultValue = "pause,kill,sigterm,drain-kill,join,rolling,split,link",
      description =
          "pause: SIGSTOP of a node; kill: kill -9; sigterm: a node leaves;"
              + " drain-kill: a node leaves, and another is killed meanwhile; join: a node joins;"
              + " rolling: every node restarts in turn;"
              + " split: a cut between two sides; link: a cut between two nodes."
              + " Default: all.")
  private List<WorkerFault> faults;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "120",
      description =
          "How long to inject faults; each occurs at least once. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      split = ",",
      converter = DurationConverter.class,
      defaultValue = "500ms,12s",
      description =
          "How long a pause or a cut lasts: one time, or two for a random time between them."
              + " Default: ${DEFAULT-VALUE}.")
  private List<Duration> hold;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Determines the order and targets of the faults. Default: random.")
  private long seed = new Random().nextInt(1_000_000);

  @Override
  public Integer call() throws InterruptedException, IOException {
    var options =
        new WorkerDrillOptions(
            nodes, faults, Duration.ofSeconds(seconds), Range.encloseAll(hold), seed);
    if (options.needsNetwork()) {
      runner.requireNamespaces();
    }
    return runner.run(
        (logs, out) -> {
          runner.progress("seed " + seed);
          var verdict = WorkerDrill.run(options, logs, runner::progress);
          out.print(verdict.table().text());
          out.println(verdict.summary());
          verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }
}
