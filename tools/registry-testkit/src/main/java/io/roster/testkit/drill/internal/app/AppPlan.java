package io.roster.testkit.drill.internal.app;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What a drill of an application does and demands.
 *
 * @param keep the prefixes of the names that must return after each fault
 */
public record AppPlan(
    Nodes nodes, long seed, List<AppFault> faults, List<String> keep, Times times) {

  /** The cluster. {@code ports} has the gossip port of each node. */
  public record Nodes(Map<String, Integer> ports, List<Path> modules, boolean hasQuorum) {
    List<String> names() {
      return ports.keySet().stream().sorted().toList();
    }
  }

  public record Times(Duration warmUp, Duration hold, Duration recovery) {}
}
