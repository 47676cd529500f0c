package io.roster.node.toolbox;

import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import io.roster.net.nodes.Nodes;
import io.roster.net.rpc.Rpc;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.locks.Locks;

/** The cluster services for processes, other than names and workers. */
public record Toolbox(Nodes nodes, Rpc rpc, Groups groups, Topics topics, Locks locks) {

  /** Returns the toolbox of the node that runs {@code system}. */
  public static Toolbox of(ProcessSystem system) {
    return ProcessRuntime.of(system).nodeExtension(Toolbox.class);
  }
}
