package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.NodeName;
import java.util.Optional;

/**
 * What a node knows of one worker when it decides what to do about it.
 *
 * @param belongsOn the node that should run it; empty if none can
 * @param isNamed whether a process has its name
 * @param local what this node does with it
 * @param generation of the process that this node has; zero if it has none
 * @param isTemporary whether it is started once and never again
 * @param isDue whether its back-off is over
 */
public record Situation(
    Optional<NodeName> belongsOn,
    boolean isNamed,
    Local local,
    long generation,
    boolean isTemporary,
    boolean isDue) {

  /** What a node does with a worker. */
  public enum Local {
    /** Nothing. */
    NONE,
    /** It is being started. */
    STARTING,
    /** It runs here. */
    RUNNING,
    /** It is being moved or stopped: wait for the outcome. */
    ENDING
  }

  /**
   * What a node knows of the cluster.
   *
   * @param self the node
   * @param isLeaving whether it is leaving
   * @param mayStart whether the view has been the same for long enough to start what is missing
   * @param mayMove whether, beyond that, nobody is suspected
   */
  public record View(NodeName self, boolean isLeaving, boolean mayStart, boolean mayMove) {}
}
