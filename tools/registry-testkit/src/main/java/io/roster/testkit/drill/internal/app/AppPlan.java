package io.roster.testkit.drill.internal.app;

import io.roster.node.config.internal.StoreUrl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** What a drill of an application does and demands. */
public record AppPlan(Nodes nodes, long seed, List<AppFault> faults, Demands demands, Times times) {

  /**
   * The cluster. {@code ports} has the gossip port of each node. {@code command} and {@code store}
   * may be empty.
   */
  public record Nodes(
      Map<String, Integer> ports,
      List<Path> modules,
      String command,
      String store,
      boolean hasQuorum) {
    List<String> names() {
      return ports.keySet().stream().sorted().toList();
    }

    String describe() {
      return "%d nodes %s a quorum%s"
          .formatted(
              ports.size(),
              hasQuorum ? "with" : "without",
              store.isEmpty() ? "" : " on " + StoreUrl.parse(store).location());
    }
  }

  /**
   * What a pass needs.
   *
   * @param keep the prefixes of the names that must return after each fault
   * @param check a shell command, or empty
   */
  public record Demands(List<String> keep, String check, boolean isStrict) {}

  public record Times(Duration warmUp, Duration hold, Duration recovery) {}
}
