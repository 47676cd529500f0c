package io.roster.testkit.command;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.internal.fleet.FleetDrill;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill fleet}. */
@Command(
    name = "fleet",
    description = {
      "Takes many leases, each with a name, a lock and a watch, through restarts, kills and pauses"
          + " of three nodes, while some holders come and go.",
      "Exit code 0 only if no healthy lease ended, tokens and watches were right, and the live heap"
          + " grew by at most a fifth between the fifth fault and the last."
    })
final class FleetDrillCommand implements RosterCommand {
  @Mixin private final DrillRunner runner = new DrillRunner();

  @Option(
      names = "--leases",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of leases. Default: ${DEFAULT-VALUE}.")
  private int leases;

  @Option(
      names = "--faults",
      paramLabel = "N",
      defaultValue = "30",
      description = "Number of faults, at about 20 s each. Default: ${DEFAULT-VALUE}.")
  private int faults;

  @Option(
      names = "--no-quorum",
      description = "Run the nodes without voters. Default: all nodes are voters.")
  private boolean noQuorum;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var drill = new FleetDrill(leases, faults, !noQuorum);
    return runner.run((logs, out) -> DrillRunner.Result.of(drill.run(logs, runner::progress), out));
  }
}
