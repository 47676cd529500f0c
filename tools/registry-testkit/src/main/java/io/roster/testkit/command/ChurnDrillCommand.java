package io.roster.testkit.command;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.internal.stress.ChurnDrill;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill churn}. */
@Command(
    name = "churn",
    description = {
      "Creates and ends processes, names, groups, topics, locks, elections, leases, clients, watches"
          + " and workers on three nodes of 256 MB, with new names each time.",
      "Exit code 0 only if at most one round in 100 failed, and every JVM levelled off: in the"
          + " last third of the time, its median live heap was at most 1 MB above the earlier peak"
          + " (less in a short run), and its threads and descriptors at most 8."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
final class ChurnDrillCommand implements RosterCommand {
  @Mixin private final DrillRunner runner = new DrillRunner();

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "30m",
      converter = DurationConverter.class,
      description = "How long to churn. A short run ends before the heap levels off. Default: 30m.")
  private Duration duration;

  @Option(
      names = "--quorum",
      paramLabel = "N",
      description = "Run with a quorum. The first N nodes are the voters: 1 or 3.")
  private int voters;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var drill = new ChurnDrill(duration, voters);
    return runner.run((logs, out) -> DrillRunner.Result.of(drill.run(logs, runner::progress), out));
  }
}
