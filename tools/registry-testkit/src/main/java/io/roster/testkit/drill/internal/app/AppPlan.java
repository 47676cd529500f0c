package io.roster.testkit.drill.internal.app;

import io.roster.node.admin.internal.probe.NodeChoices;
import io.roster.node.cli.internal.launch.ClusterLayout;
import io.roster.node.config.internal.StoreUrl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a drill of an application does and demands. {@code repeat} is the command for the same
 * drill.
 */
public record AppPlan(
    Nodes nodes, long seed, List<AppFault> faults, Demands demands, Times times, String repeat) {

  /** This plan with the mode and store that the nodes run. */
  AppPlan with(NodeChoices choices) {
    var layout =
        new ClusterLayout(nodes.layout.size(), nodes.layout.firstPort(), choices.hasVoters());
    var running = new Nodes(layout, nodes.modules, nodes.command, choices.store(), nodes.old);
    return new AppPlan(running, seed, faults, demands, times, repeat);
  }

  boolean isDeploy() {
    return nodes.old.isPresent();
  }

  /** One version of the application. It has either modules or a command. */
  public record Build(List<Path> modules, String command) {}

  /**
   * The cluster. {@code command} and {@code store} may be empty. In a deploy, the nodes begin with
   * the build {@code old}.
   */
  public record Nodes(
      ClusterLayout layout, List<Path> modules, String command, String store, Optional<Build> old) {
    List<String> names() {
      return layout.names();
    }

    /** Whether the nodes that the fault spares can grant names. */
    boolean goOnIn(AppFault fault) {
      return !layout.hasQuorum() || 2 * fault.nodes().size() < layout.size();
    }

    String describe() {
      return "%d nodes %s a quorum%s"
          .formatted(
              layout.size(),
              layout.hasQuorum() ? "with" : "without",
              store.isEmpty()
                  ? ""
                  : " on " + StoreUrl.ofDatabase(store).map(StoreUrl::location).orElse(store));
    }
  }

  /**
   * What a pass needs.
   *
   * @param keep the prefixes of the names that must return after each fault
   * @param check a shell command, or empty
   */
  public record Demands(List<String> keep, String check, boolean isStrict) {}

  /**
   * {@code handOver} is how much longer than {@code hold} a fault may last for {@link HandOvers}.
   */
  public record Times(Duration warmUp, Duration hold, Duration handOver, Duration recovery) {}
}
