package io.roster.testkit.command;

import com.google.common.collect.Range;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.StoreChoice;
import io.roster.testkit.drill.workers.WorkerDrill;
import io.roster.testkit.drill.workers.WorkerDrillOptions;
import io.roster.testkit.drill.workers.WorkerFault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill workers}. */
@Command(
    name = "workers",
    description = {
      "Injects faults into nodes while clients write to workers and read them, then checks the history.",
      "Exit code 0 only if every acknowledged write is present, once and in order, no read was"
          + " stale, no refused call has run, every worker runs once, and no reply took too long:"
          + " 1.5 s after a kill, 3 s after a pause or a split, 5 s after a store-cut, 1 s after a"
          + " node joined or left. During a rolling restart, no call may fail.",
      "split, link and store-cut need Linux network namespaces: root, or a user who may create"
          + " namespaces."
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
      description =
          "pause: SIGSTOP of a node; kill: kill -9; sigterm: a node leaves;"
              + " drain-kill: a node leaves, and another is killed meanwhile; join: a node joins;"
              + " rolling: every node restarts in turn;"
              + " split: a cut between two sides; link: a cut between two nodes;"
              + " kill-all: kill -9 of all nodes; store-kill: kill -9 of PostgreSQL;"
              + " store-cut: a cut between one node and PostgreSQL;"
              + " fill: new ids until the memory store refuses, then kill -9."
              + " Default: all that are possible with the store.")
  private @Nullable List<WorkerFault> faults;

  @Option(
      names = "--store",
      paramLabel = "URL",
      defaultValue = "memory",
      description =
          "memory; postgres, for a temporary server; jdbc:postgresql://HOST/DATABASE; or"
              + " jdbc:sqlite:FILE. Default: ${DEFAULT-VALUE}.")
  private String store;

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
          "How long a pause, a cut or an outage of the database lasts: one time, or two for a random time between them."
              + " Default: ${DEFAULT-VALUE}.")
  private List<Duration> hold;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Determines the order and targets of the faults. Default: random.")
  private long seed = new Random().nextInt(1_000_000);

  @Override
  public Integer call() throws InterruptedException, IOException {
    var choice = new StoreChoice(store);
    var options =
        new WorkerDrillOptions(
            nodes,
            faults == null ? choice.possibleFaults() : faults,
            Duration.ofSeconds(seconds),
            Range.encloseAll(hold),
            seed,
            choice);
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
