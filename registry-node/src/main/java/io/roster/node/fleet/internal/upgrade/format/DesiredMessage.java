package io.roster.node.fleet.internal.upgrade.format;

import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A message about the list of desired workers. Any message can be lost or duplicated. */
public sealed interface DesiredMessage {

  /** The checksums of the sender's {@link DesiredTable}. */
  record Digest(List<Long> sums) implements DesiredMessage {}

  /** Requests the entries of the buckets whose checksums differ. */
  record Pull(Set<Integer> buckets) implements DesiredMessage {}

  record Update(List<DesiredWorker> entries) implements DesiredMessage {}

  /** Senders wait for these workers, which may be idle. */
  record Wake(List<ProcessName> names) implements DesiredMessage {}

  /** A worker's first {@code init} failed or, if there is no failure, returned "ignore". */
  record NotStarted(ProcessName name, Optional<String> failure) implements DesiredMessage {}
}
