package io.roster.testkit.command;

import io.roster.node.cli.RosterCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code roster drill}. */
@Command(
    name = "drill",
    description = "Injects faults and attacks into real nodes and checks the result.",
    resourceBundle = "io.roster.testkit.command.drill-help",
    subcommands = {
      AppDrillCommand.class,
      PartitionDrillCommand.class,
      FleetDrillCommand.class,
      GossipDrillCommand.class,
      IntruderDrillCommand.class,
      WorkerDrillCommand.class,
      BankDrillCommand.class,
      OverloadDrillCommand.class,
      ChurnDrillCommand.class
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class DrillCommand implements RosterCommand {

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(),
        "expected a drill, such as workers, bank, overload, churn, partition, fleet, gossip,"
            + " intruder or app");
  }
}
