package io.roster.testkit.command;

import io.roster.core.time.Ticker;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.partition.AgentDrillCluster;
import io.roster.testkit.drill.partition.DrillTraffic;
import io.roster.testkit.drill.partition.History;
import io.roster.testkit.drill.partition.PartitionDrill;
import io.roster.testkit.drill.partition.PartitionOptions;
import io.roster.testkit.drill.partition.PartitionReport;
import io.roster.testkit.drill.partition.PartitionVerdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill partition}. */
@Command(
    name = "partition",
    description = {
      "Starts nodes, registers names, cuts the network, lets each side work and heals the cut.",
      "Exit code 0 only if all nodes agree on one owner per name, every loser was notified once,"
          + " and no released name reappears.",
      "Calls, names, groups, a lock and a topic are used and checked throughout.",
      "Needs Linux network namespaces: root, or a user who may create namespaces."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class PartitionDrillCommand implements RosterCommand {

  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final Ipv6Option ipv6 = new Ipv6Option();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--split",
      paramLabel = "N,N…",
      description = "Nodes on each side of the cut. Default: two halves, such as 3,2.")
  private @Nullable String split;

  @Option(
      names = "--cut",
      paramLabel = "A-B",
      description =
          "Cut only the connection between two nodes, such as a-b or 1-2; several as a-b,c-d.")
  private @Nullable String cut;

  @Option(
      names = "--one-way",
      description = "Drop only what the first node or side sends to the other.")
  private boolean oneWay;

  @Option(
      names = "--flap",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "After the cut, heal and cut again every TIME, for as long as --hold.")
  private Duration flap = Duration.ZERO;

  @Option(
      names = "--names",
      paramLabel = "N",
      defaultValue = "200",
      description = "Names registered before the cut. Default: ${DEFAULT-VALUE}.")
  private int names;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "Minimum duration of the cut, such as 500ms, 10s, 2m. Default: 10s.")
  private Duration hold;

  @Option(names = "--report", paramLabel = "FILE", description = "Write an HTML report.")
  private @Nullable Path report;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var options = new PartitionOptions(oneWay ? split().oneWay() : split(), names, hold, flap);
    ReportFile.check(report);
    runner.requireNamespaces();
    return runner.run((logs, out) -> run(options, logs, out));
  }

  private Split split() {
    if (cut != null && split != null) {
      throw CommandFailure.usage("expected --split or --cut, got: both");
    }
    return cut != null
        ? Split.parseCut(cut, nodes)
        : Split.parse(split != null ? split : (nodes - nodes / 2) + "," + nodes / 2, nodes);
  }

  private DrillRunner.Result run(PartitionOptions options, Path logs, PrintWriter out)
      throws IOException, InterruptedException {
    var history = new History(Ticker.SYSTEM);
    PartitionVerdict verdict;
    try (var cluster =
        AgentDrillCluster.start(new NetnsHosts(nodes, logs, ipv6.isOn()), nodes, history)) {
      var traffic = new DrillTraffic(cluster, options.split(), runner::progress);
      verdict = new PartitionDrill(options, cluster, history, runner::progress).run(traffic);
    }
    if (report != null) {
      Files.writeString(report, PartitionReport.html(options, history.entries(), verdict));
    }
    out.println(verdict.summary());
    return new DrillRunner.Result(verdict.isPass(), verdict.toJson());
  }
}
