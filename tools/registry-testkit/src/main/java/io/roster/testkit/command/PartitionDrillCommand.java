package io.roster.testkit.command;

import io.roster.core.time.Ticker;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.internal.LoopbackHosts;
import io.roster.testkit.drill.internal.lease.LeaseDrill;
import io.roster.testkit.drill.internal.sick.SickDrill;
import io.roster.testkit.drill.internal.sick.SickFault;
import io.roster.testkit.drill.partition.AgentDrillCluster;
import io.roster.testkit.drill.partition.DrillTraffic;
import io.roster.testkit.drill.partition.History;
import io.roster.testkit.drill.partition.PartitionDrill;
import io.roster.testkit.drill.partition.PartitionOptions;
import io.roster.testkit.drill.partition.PartitionReport;
import io.roster.testkit.drill.partition.PartitionVerdict;
import io.roster.testkit.drill.quorum.QuorumDrill;
import io.roster.testkit.drill.quorum.QuorumDrillOptions;
import io.roster.testkit.network.NetnsNetwork;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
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
      "With --quorum, all nodes compete for names, locks and workers instead. None may ever have"
          + " two owners, and only a side with a majority of the voters may go on."
          + " An overlap is excused if the old owner's JVM stalled for a second.",
      "With --fault, programs outside hold leases over HTTP and Java instead. None may be lost,"
          + " overlap as a leader, or be reported as gone.",
      "With --fault loss, flap or slow, one node stays sick, and then Hazelcast's master or the"
          + " voters' leader. From ten seconds on, 99 of 100 requests to the others must succeed within a second.",
      "Cuts with Linux network namespaces and nftables. Without them, it relays the nodes' traffic"
          + " on loopback and cuts it there, which needs no root and no tools."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class PartitionDrillCommand implements RosterCommand {

  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final Ipv6Option ipv6 = new Ipv6Option();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Number of nodes. Default: 5; with --quorum, the sum of --split, or else the voters"
              + " and at least 3.")
  private @Nullable Integer nodes;

  @Option(
      names = "--quorum",
      paramLabel = "N",
      description = "Run with a quorum. The first N nodes are the voters.")
  private @Nullable Integer quorum;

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

  @Option(
      names = "--fault",
      paramLabel = "FAULT",
      description =
          "kill or pause the last node, or split the network. Or make a node sick: loss of three"
              + " packets in ten, which needs namespaces; flap every 3 s; slow by a factor of ten.")
  private @Nullable String fault;

  @Option(
      names = "--no-namespaces",
      description = "Cut on loopback, even if network namespaces are available.")
  private boolean noNamespaces;

  @Option(names = "--report", paramLabel = "FILE", description = "Write an HTML report.")
  private @Nullable Path report;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var options = new PartitionOptions(oneWay ? split().oneWay() : split(), names, hold, flap);
    ReportFile.check(report);
    var withQuorum = quorum == null ? null : new QuorumDrillOptions(options, quorum);
    if (ipv6.isOn()) {
      requireNamespaces("--ipv6");
    }
    if (fault != null) {
      return runFault(fault, options.split());
    }
    return runner.run(
        (logs, out) -> withQuorum == null ? run(options, logs, out) : run(withQuorum, logs, out));
  }

  private int runFault(String text, Split sides) throws IOException, InterruptedException {
    if (report != null || flap.isPositive()) {
      throw CommandFailure.usage("expected --fault without --report and --flap, got: both");
    }
    int voters = quorum == null ? 0 : quorum;
    return switch (text) {
      case "kill" -> run(new LeaseDrill(LeaseDrill.Fault.KILL, sides, voters, hold));
      case "pause" -> run(new LeaseDrill(LeaseDrill.Fault.PAUSE, sides, voters, hold));
      case "split" -> run(new LeaseDrill(LeaseDrill.Fault.SPLIT, sides, voters, hold));
      case "loss" -> run(new SickDrill.Plan(SickFault.LOSS, nodes(), voters, hold));
      case "flap" -> run(new SickDrill.Plan(SickFault.FLAP, nodes(), voters, hold));
      case "slow" -> run(new SickDrill.Plan(SickFault.SLOW, nodes(), voters, hold));
      default ->
          throw CommandFailure.usage(
              "expected kill, pause, split, loss, flap or slow, got: " + text);
    };
  }

  private void requireNamespaces(String flag) {
    if (noNamespaces) {
      throw CommandFailure.usage("expected " + flag + " or --no-namespaces, got: both");
    }
    runner.requireNamespaces();
  }

  private int nodes() {
    if (nodes != null) {
      return nodes;
    }
    if (quorum == null) {
      return 5;
    }
    long wanted =
        split == null
            ? Math.max(quorum, 3)
            : Split.parseSizes(split).stream().mapToLong(Integer::longValue).sum();
    if (wanted > NetnsNetwork.HOSTS_MAX) {
      throw CommandFailure.usage(
          "expected at most %d nodes, got: %d".formatted(NetnsNetwork.HOSTS_MAX, wanted));
    }
    return (int) wanted;
  }

  private Split split() {
    int nodes = nodes();
    if (cut != null && split != null) {
      throw CommandFailure.usage("expected --split or --cut, got: both");
    }
    return cut != null
        ? Split.parseCut(cut, nodes)
        : Split.parse(split != null ? split : (nodes - nodes / 2) + "," + nodes / 2, nodes);
  }

  /** Tries the namespaces, because a kernel that has them may still lack bridges or nftables. */
  private JvmHosts hosts(int size, Path logs) {
    String reason = "--no-namespaces is given";
    try {
      if (!noNamespaces) {
        return new NetnsHosts(size, logs, ipv6.isOn());
      }
    } catch (IllegalStateException | UncheckedIOException e) {
      if (ipv6.isOn()) {
        throw e;
      }
      reason = "they are not available here";
    }
    runner.progress("using a relay on loopback instead of network namespaces: " + reason);
    return new LoopbackHosts(size, logs);
  }

  private int run(LeaseDrill drill) throws IOException, InterruptedException {
    return runner.run(
        (logs, out) ->
            DrillRunner.Result.of(
                drill.run(logs, size -> hosts(size, logs), runner::progress), out));
  }

  private int run(SickDrill.Plan plan) throws IOException, InterruptedException {
    if (split != null || cut != null || oneWay) {
      throw CommandFailure.usage(
          "expected --fault %s without --split, --cut and --one-way, got: both".formatted(fault));
    }
    boolean needsNamespaces = plan.fault() == SickFault.LOSS;
    if (needsNamespaces) {
      requireNamespaces("--fault loss");
    }
    return runner.run(
        (logs, out) -> {
          try (JvmHosts hosts =
              needsNamespaces
                  ? new NetnsHosts(plan.hosts(), logs, ipv6.isOn())
                  : hosts(plan.hosts(), logs)) {
            return DrillRunner.Result.of(new SickDrill(plan, hosts, runner::progress).run(), out);
          }
        });
  }

  private DrillRunner.Result run(PartitionOptions options, Path logs, PrintWriter out)
      throws IOException, InterruptedException {
    int nodes = nodes();
    var history = new History(Ticker.SYSTEM);
    PartitionVerdict verdict;
    try (var cluster = AgentDrillCluster.start(hosts(nodes, logs), nodes, history)) {
      var traffic = new DrillTraffic(cluster, options.split(), runner::progress);
      verdict = new PartitionDrill(options, cluster, history, runner::progress).run(traffic);
    }
    if (report != null) {
      Files.writeString(report, PartitionReport.html(options, history.entries(), verdict));
    }
    out.println(verdict.summary());
    return new DrillRunner.Result(verdict.isPass(), verdict.toJson());
  }

  private DrillRunner.Result run(QuorumDrillOptions options, Path logs, PrintWriter out)
      throws IOException, InterruptedException {
    try (var hosts = hosts(nodes(), logs)) {
      var drill = new QuorumDrill(options, hosts, runner::progress);
      var verdict = drill.run();
      if (report != null) {
        Files.writeString(report, drill.report(verdict));
      }
      out.println(verdict.summary());
      return new DrillRunner.Result(verdict.isPass(), verdict.toJson());
    }
  }
}
