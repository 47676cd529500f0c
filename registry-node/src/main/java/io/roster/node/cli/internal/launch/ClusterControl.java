package io.roster.node.cli.internal.launch;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.base.Splitter;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminServer;
import io.roster.node.admin.Json;
import io.roster.node.admin.RouteTable;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.DefaultCluster;
import io.roster.node.cli.internal.console.RunningCluster;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Carries a fault from a subcommand, whose picocli mixin this is, to the running {@code roster
 * cluster}. Like its nodes, that accepts only commands of its own user.
 */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before use
final class ClusterControl {

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private JsonOption json;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The --port of the cluster. Default: the cluster in ROSTER_ADMIN or ROSTER_CONNECT, else the only one, else "
              + DefaultCluster.PORT
              + ".")
  private @Nullable Integer port;

  static AdminServer serve(ClusterLayout layout, ClusterRunner runner, ClusterOutput output)
      throws IOException {
    var observer = new ClusterObserver(layout, runner);
    var routes = new RouteTable();
    routes.post(
        "/faults/{verb}",
        request -> {
          String verb = request.segment("verb");
          var fault =
              ClusterFault.parse(
                  verb, Splitter.on(';').splitToList(request.body()), layout.names());
          try {
            ClusterReport report = observer.apply(verb, fault);
            output.report(report);
            return report;
          } catch (CommandFailure e) {
            return Answer.conflict(String.valueOf(e.getMessage()));
          }
        });
    return AdminServer.start(NodeOptions.loopback("cluster"), routes);
  }

  /** Prints what followed, and returns the exit code. */
  int send(List<String> arguments) {
    var line = spec.commandLine();
    // The options may also come before the subcommand.
    var outer = line.getParent().getParseResult();
    var output =
        new ClusterOutput(
            line.getOut(), line.getErr(), json.isOn() || outer.hasMatchedOption("--json"));
    RunningCluster cluster =
        DefaultCluster.find(it -> output.note("roster: " + it))
            .launcher(
                port != null ? port : outer.<@Nullable Integer>matchedOptionValue("--port", null));
    // Here too, so that bad arguments get the exit code of wrong usage.
    var _ = ClusterFault.parse(spec.name(), arguments, ClusterLayout.names(cluster.size()));
    try (var progress = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          progress.scheduleAtFixedRate(
              () -> output.note("waiting for the nodes to settle"), 2, 10, SECONDS);
      var reply =
          ClusterLayout.client(cluster.controlPort())
              .request(
                  "POST",
                  "/faults/" + spec.name(),
                  String.join(";", arguments),
                  ClusterObserver.SETTLE_MAX.multipliedBy(2));
      var report = Json.read(reply, ClusterReport.class);
      output.report(report);
      return report.unsettled().isEmpty() ? RosterCommand.OK : RosterCommand.FAILED;
    }
  }
}
