package io.roster.node;

import io.roster.node.admin.AdminRoutes;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;

/** A module that also acts on its node. A program that loads it needs {@code registry-node}. */
public interface NodeModule extends RosterModule {

  @Override
  default void install(ModuleContext context) {}

  /** Adds HTTP routes to the admin port, before the node starts. */
  default void addRoutes(AdminRoutes routes) {}

  /**
   * Runs once, after all parts have started and before the node is ready. It may block, start
   * processes and register names. If it throws, the node does not start.
   *
   * <p>Registrations and locks wait until the node has its links, the name store and the quorum,
   * for at most 30 s in total. Other nodes and clients can reach it from then on. So start voters
   * concurrently if their modules register names.
   */
  default void start(RosterNode node) throws Exception {}
}
