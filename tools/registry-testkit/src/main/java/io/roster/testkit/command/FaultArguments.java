package io.roster.testkit.command;

import com.google.common.collect.Range;
import io.roster.testkit.drill.workers.StoreChoice;
import io.roster.testkit.drill.workers.WorkerDrillOptions;
import io.roster.testkit.drill.workers.WorkerFault;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that the drills of workers share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class FaultArguments {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--quorum",
      paramLabel = "N",
      description =
          "Run with a quorum. The first N nodes are the voters: an odd number, such as 3,"
              + " and fewer than --nodes.")
  private int voters;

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
              + " store-failover: the same, and its synchronous standby takes over;"
              + " store-cut: a cut between one node and PostgreSQL;"
              + " fill: new ids until the memory store refuses, then kill -9."
              + " Default: all that are possible with the store.")
  private @Nullable List<WorkerFault> faults;

  @Mixin private final StoreOption store = new StoreOption();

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

  WorkerDrillOptions options(Function<StoreChoice, List<WorkerFault>> defaultFaults) {
    var choice = store.choice();
    return new WorkerDrillOptions(
        nodes,
        faults == null ? defaultFaults.apply(choice) : faults,
        Duration.ofSeconds(seconds),
        Range.encloseAll(hold),
        seed,
        choice,
        voters);
  }
}
