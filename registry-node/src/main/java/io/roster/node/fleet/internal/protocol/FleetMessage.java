package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.List;

/** A message between the fleets of two nodes. Any message can be lost or duplicated. */
public sealed interface FleetMessage {

  /**
   * A worker's handler, process or start has failed.
   *
   * @param cannotStart whether its next start is delayed. Otherwise it restarts at once
   */
  record Failed(ProcessName name, String reason, boolean cannotStart) implements FleetMessage {}

  /** The sender runs release 7, and follows a conversion of the workers of release 1. */
  record Converting() implements FleetMessage {}

  /** The sender keeps its workers in the database with this id. */
  record Store(String id) implements FleetMessage {}

  /** Looks for a {@link CallCycle}. {@code to} is the receiver of the last call. */
  record Probe(Pid to, List<CallCycle.Hop> hops) implements FleetMessage {}

  /** Fails the call with this reply address. */
  record CallFailed(Alias call, String reason, boolean mayHaveRun) implements FleetMessage {}
}
