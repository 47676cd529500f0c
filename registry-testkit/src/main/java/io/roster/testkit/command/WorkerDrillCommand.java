package io.roster.testkit.command;

import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.WorkerDrill;
import io.roster.testkit.drill.workers.WorkerDrillOptions;
import io.roster.testkit.drill.workers.WorkerFault;
import io.roster.testkit.drill.workers.WorkerVerdict;
import io.roster.testkit.network.NetnsSupport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code roster drill workers}: faults of nodes, and what became of every acknowledged write. */
@Command(
    name = "workers",
    description = {
      "Starts nodes and workers, has clients write to them, and kills, pauses, stops, starts"
          + " and cuts off nodes meanwhile. At the end every worker is asked what it holds.",
      "Exit code 0 only if every acknowledged write is there, once and in order, every worker"
          + " runs once, and no answer took too long: 1.5 s after a kill, 3 s after a pause or a"
          + " split, 1 s after a node joined or left.",
      "split and link need Linux network namespaces: root, or a user who may create namespaces."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class WorkerDrillCommand implements RosterCommand {

  @Spec private CommandSpec spec;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "4",
      description = "How many nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      converter = FaultConverter.class,
      defaultValue = "pause,kill,sigterm,drain-kill,join,split,link",
      description =
          "pause: SIGSTOP of a node for up to 12 s; kill: kill -9; sigterm: a node leaves;"
              + " drain-kill: a node leaves, and another is killed meanwhile; join: a node joins;"
              + " split: nothing passes between two sides; link: nothing passes between two nodes."
              + " Default: all.")
  private List<WorkerFault> faults;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "120",
      description =
          "For how long new faults begin; each happens once at least. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Decides the order of the faults and whom they hit. Default: a random one.")
  private long seed = new Random().nextInt(1_000_000);

  @Option(names = "--json", description = "Print nothing but the last line, which is JSON.")
  private boolean json;

  @Option(
      names = "--logs",
      paramLabel = "FOLDER",
      description = "Keep the nodes' logs here. Default: a temporary folder, kept on failure.")
  private @Nullable Path logs;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var options = new WorkerDrillOptions(nodes, faults, Duration.ofSeconds(seconds), seed);
    if (options.needsNetwork()) {
      NetnsSupport.missing()
          .ifPresent(
              reason -> {
                throw CommandFailure.failed("drill workers: " + reason);
              });
    }
    var folder = DrillLogs.open(logs);
    WorkerVerdict verdict;
    try {
      var progress = DrillLogs.progress(spec);
      progress.accept("seed " + seed);
      verdict = WorkerDrill.run(options, folder.path(), progress);
    } catch (IllegalStateException e) {
      throw CommandFailure.failed(
          "drill workers: %s%nlogs: %s".formatted(e.getMessage(), folder.path()));
    }
    var out = spec.commandLine().getOut();
    if (!json) {
      out.print(verdict.table().text());
      out.println(verdict.summary());
      verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
    }
    folder.close(verdict.isPass(), spec);
    out.println(verdict.toJson());
    out.flush();
    return verdict.isPass() ? OK : FAILED;
  }
}
