package io.roster.testkit.command;

import static io.roster.testkit.report.Numbers.millis;

import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.testkit.drill.gossip.GossipDrill;
import io.roster.testkit.drill.gossip.GossipDrillOptions;
import io.roster.testkit.drill.gossip.GossipFault;
import io.roster.testkit.drill.gossip.GossipVerdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill gossip}. */
@Command(
    name = "gossip",
    description = {
      "Starts nodes that run only gossip, injects a fault and checks failure detection.",
      "Exit code 0 only if every node reports each unreachable node as down and up once and in"
          + " time, and no other node as down. Deaths during JVM startup only count as startDeaths.",
      "The limits are 1 s after a kill, 2.5 s after other faults (4 s on the smaller side), and 3 s after a return.",
      "Needs Linux network namespaces: root, or a user who may create namespaces."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class GossipDrillCommand implements RosterCommand {

  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final Ipv6Option ipv6 = new Ipv6Option();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "8",
      description = "Number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--fault",
      paramLabel = "FAULT",
      defaultValue = "kill",
      description =
          "kill: kill -9 and restart a node; stop: SIGSTOP a node; cut: split the network;"
              + " oneway: drop one node's outgoing traffic; partial: cut between two nodes;"
              + " busy: keep every core busy. Default: ${DEFAULT-VALUE}.")
  private GossipFault fault;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "Minimum duration of the fault, such as 5s, 90s, 2m. Default: 10s.")
  private Duration hold;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of faults, each on another node. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(
      names = "--calm",
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = DurationConverter.class,
      description = "Required time without suspicions before a fault. Default: 5s.")
  private Duration calm;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var options = new GossipDrillOptions(nodes, fault, hold, rounds, calm);
    runner.requireNamespaces();
    return runner.run(
        (logs, out) -> {
          var verdict = GossipDrill.run(options, ipv6.isOn(), logs, runner::progress);
          print(verdict, out);
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson());
        });
  }

  private static void print(GossipVerdict verdict, PrintWriter out) {
    var table = new Table("round", "node", "detected after", "recovered after");
    for (int round = 0; round < verdict.rounds().size(); round++) {
      for (var seen : verdict.rounds().get(round).seen()) {
        table.row(round + 1, "n" + seen.observer(), millis(seen.downMs()), millis(seen.backMs()));
      }
    }
    if (table.size() > 0) {
      table.print(out);
    }
    for (int round = 0; round < verdict.rounds().size(); round++) {
      var result = verdict.rounds().get(round);
      out.printf(
          Locale.ROOT,
          "round %d: detected first after %s, by all after %s, recovered after %s;"
              + " %d false deaths, %d suspicions of reachable nodes%n",
          round + 1,
          millis(result.firstMs()),
          millis(result.allMs()),
          millis(result.backMs()),
          result.falseDeaths(),
          result.accusations());
    }
    verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
  }
}
