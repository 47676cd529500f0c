package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A message between the fleets of two nodes. Any message can be lost or duplicated. */
public sealed interface FleetMessage
    permits MoveMessage,
        FleetMessage.Digest,
        FleetMessage.Pull,
        FleetMessage.Query,
        FleetMessage.Answer,
        FleetMessage.Update,
        FleetMessage.Wake,
        FleetMessage.NotStarted,
        FleetMessage.Failed,
        FleetMessage.Store,
        FleetMessage.Probe,
        FleetMessage.CallFailed {

  /** The worker types that the sender can run, and the checksums of its {@link DesiredTable}. */
  record Digest(Set<String> types, List<Long> sums) implements FleetMessage {}

  /** Requests the entries of the buckets whose checksums differ. */
  record Pull(Set<Integer> buckets) implements FleetMessage {}

  /** Requests the entry of one worker. */
  record Query(long id, ProcessName name) implements FleetMessage {}

  /** Has the id of its {@link Query}. */
  record Answer(long id, Optional<DesiredWorker> entry) implements FleetMessage {}

  record Update(List<DesiredWorker> entries) implements FleetMessage {}

  /** Senders wait for these workers, which may be idle. */
  record Wake(List<ProcessName> names) implements FleetMessage {}

  /** A worker's first {@code init} failed or, if there is no failure, returned "ignore". */
  record NotStarted(ProcessName name, Optional<String> failure) implements FleetMessage {}

  /** A worker's handler, process or start has failed. */
  record Failed(ProcessName name, String reason, Kind kind) implements FleetMessage {
    public enum Kind {
      /** The worker restarts at once. */
      RESTARTS,
      /** The next start is delayed, so senders must not wait for it. */
      CANNOT_START,
      /** The reply to a {@link Wake} during that delay. It is no further failure. */
      STILL_CANNOT_START
    }
  }

  /** The sender keeps its workers in the database with this id. */
  record Store(String id) implements FleetMessage {}

  /** Looks for a {@link CallCycle}. {@code to} is the receiver of the last call. */
  record Probe(Pid to, List<CallCycle.Hop> hops) implements FleetMessage {}

  /** Fails the call with this reply address. */
  record CallFailed(Alias call, String reason, boolean mayHaveRun) implements FleetMessage {}
}
