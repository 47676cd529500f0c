package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.NodeName;
import java.util.Optional;

/**
 * What a node knows about one worker.
 *
 * @param belongsOn empty if no node can run it, or if it runs on another node
 * @param isNamed whether a process owns its name
 * @param generation of the local process, or zero
 * @param isDue whether its back-off has expired
 */
public record Situation(
    Optional<NodeName> belongsOn,
    boolean isNamed,
    Local local,
    long generation,
    boolean isTemporary,
    boolean isDue) {

  /** The state of the local process. ENDING means moving away or stopping. */
  public enum Local {
    NONE,
    STARTING,
    RUNNING,
    ENDING
  }

  /** Starts need a stable membership. Moves also need that no member is suspected. */
  public record View(NodeName self, boolean isLeaving, boolean mayStart, boolean mayMove) {}
}
