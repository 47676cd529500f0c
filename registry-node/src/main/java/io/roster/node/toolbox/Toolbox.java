package io.roster.node.toolbox;

import io.roster.core.process.ProcessSystem;
import io.roster.net.nodes.Nodes;
import io.roster.net.rpc.Rpc;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.locks.Locks;

/** What processes use across nodes besides names and workers. */
public record Toolbox(Nodes nodes, Rpc rpc, Groups groups, Topics topics, Locks locks) {

  /**
   * The toolbox of the node that {@code system} belongs to, for code that has only a process
   * context.
   */
  public static Toolbox of(ProcessSystem system) {
    return system.extension(
        Toolbox.class,
        () -> {
          throw new IllegalStateException(
              "expected the processes of a cluster node, got: " + system.node());
        });
  }
}
