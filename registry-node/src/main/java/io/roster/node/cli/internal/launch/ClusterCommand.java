package io.roster.node.cli.internal.launch;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.node.admin.internal.probe.NodeChoices;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.RunningCluster;
import io.roster.node.cli.internal.console.StopSignals;
import io.roster.node.cli.internal.launch.ClusterLayout.Node;
import io.roster.node.cli.internal.launch.ClusterLayout.Port;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code roster cluster}: runs several nodes on this machine, each in its own JVM. */
@Command(
    name = "cluster",
    description = {
      "Runs a cluster for development on loopback, until Ctrl-C.",
      "Each node is a JVM of its own, votes in the quorum, and has the HTTP port and the status"
          + " page. Clients may own any name. At the end, the nodes are killed and their logs and data deleted."
    },
    commandListHeading = "%nBreak the running cluster, and see what follows:%n")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class ClusterCommand implements RosterCommand {

  private static final String TOKENS = "http-tokens.jsonl";

  @Spec private CommandSpec spec;
  @Mixin private JsonOption json;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "1 to " + ClusterLayout.NODES_MAX + " nodes, named a, b and so on. Default: 3.")
  private int nodes = 3;

  @Option(names = "--module", paramLabel = "JAR", description = ModulePath.HELP)
  private List<Path> modules = new ArrayList<>();

  @Option(names = "--node-command", paramLabel = "COMMAND", description = EmbeddedLaunch.HELP)
  private @Nullable String nodeCommand;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "Node a has gossip at N, links at N+100, admin at N+200, Hazelcast at N+300 and HTTP at"
              + " N+400. The others count upwards. Default: ${DEFAULT-VALUE}.")
  private int port = ClusterLayout.DEFAULT_PORT;

  @Option(
      names = "--restart-after",
      paramLabel = "SECONDS",
      description =
          "When to bring back a node that has exited. 0: never. Default: ${DEFAULT-VALUE}.")
  private String restartAfter = "10";

  @Option(
      names = "--no-quorum",
      description = "Let each side of a split grant names. The heal then resolves the conflicts.")
  private boolean lacksQuorum;

  @Option(
      names = "--store",
      paramLabel = "URL",
      description =
          "memory, or a test database for the workers, whose rows stay. Default: the store of"
              + " --node-command if it is on this machine, or else memory.")
  private String store = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    var layout = new ClusterLayout(nodes, port, !lacksQuorum);
    Duration delay = AdminConsole.zeroOrMore("--restart-after", restartAfter);
    EmbeddedLaunch.check(nodeCommand, modules);
    var given = AdminConsole.option("--store", () -> NodeChoices.of(!lacksQuorum, store));
    layout.nodes().forEach(ClusterCommand::requireFreePorts);
    var output =
        new ClusterOutput(spec.commandLine().getOut(), spec.commandLine().getErr(), json.isOn());
    for (String variable : ChildNode.withheldVariables()) {
      output.note("roster: this cluster ignores " + variable + "; unset it for other commands too");
    }

    Path folder = Files.createTempDirectory(RunningCluster.FOLDER);
    var all = List.of("*");
    String token =
        HttpTokens.issue(folder.resolve(TOKENS), "cluster", List.of(Verb.values()), all, all);
    layout.markAsNew(folder);
    try (var network = layout.openNetwork()) {
      var runner =
          new ClusterRunner(
              layout, node -> start(layout, node, folder, network), network, delay, output);
      StopSignals.onStop(runner::stop, () -> {});
      output.starting(nodes, folder);
      if (nodeCommand == null) {
        runner.choose(given);
      }
      try (var control = ClusterControl.serve(layout, runner, output)) {
        new RunningCluster(port, nodes, control.port(), ProcessHandle.current().pid())
            .announceIn(folder);
        runner.run(() -> output.ready(layout, token));
      }
    }
    // A failure keeps the logs.
    if (Files.exists(folder)) {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
    output.stopped();
    return OK;
  }

  @Command(
      description = {
        "Cuts the network between the sides, as in 'split a,b c'.",
        "Nodes that are not named form another side. Clients still reach all nodes."
      })
  int split(
      @Mixin ClusterControl control,
      @Parameters(paramLabel = "SIDE", arity = "1..*", description = "Nodes, separated by commas.")
          List<String> sides) {
    return control.send(sides);
  }

  @Command(description = "Ends a split.")
  int heal(@Mixin ClusterControl control) {
    return control.send(List.of());
  }

  @Command(description = "Kills a node. It returns after the cluster's --restart-after.")
  int kill(
      @Mixin ClusterControl control,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return control.send(List.of(node));
  }

  @Command(description = "Freezes a node, as a long garbage collection does.")
  int pause(
      @Mixin ClusterControl control,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return control.send(List.of(node));
  }

  @Command(description = "Continues a paused node, or starts one that is down.")
  int resume(
      @Mixin ClusterControl control,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return control.send(List.of(node));
  }

  private ChildNode start(ClusterLayout layout, Node node, Path folder, RelayNetwork network)
      throws IOException {
    var flags = new ArrayList<>(layout.flagsOf(node, folder.resolve(TOKENS), folder, modules));
    if (!store.isEmpty()) {
      flags.add("--store=" + store);
    }
    Path log = folder.resolve(node.name() + ".log");
    return nodeCommand == null
        ? ChildNode.start(network.jvmOption(node.name()), flags, log)
        : EmbeddedLaunch.start(nodeCommand, flags, network.detourOf(node.name()).variables(), log);
  }

  /** Before any node starts, because it would join the nodes that have these ports. */
  private static void requireFreePorts(Node node) {
    for (Port port : Port.values()) {
      var address =
          new InetSocketAddress(InetAddress.ofLiteral(ClusterLayout.HOST), node.port(port));
      try (var tcp = new ServerSocket()) {
        tcp.bind(address);
        if (port == Port.GOSSIP) {
          new DatagramSocket(address).close();
        }
      } catch (IOException e) {
        throw CommandFailure.failed(
            "expected a free port for node %s at %s, got: %s. Stop what uses it, or choose others with --port."
                .formatted(node.name(), node.address(port), e.getMessage()));
      }
    }
  }
}
