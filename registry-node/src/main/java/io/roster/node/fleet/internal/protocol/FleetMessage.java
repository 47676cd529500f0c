package io.roster.node.fleet.internal.protocol;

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
        FleetMessage.NotStarted {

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
}
