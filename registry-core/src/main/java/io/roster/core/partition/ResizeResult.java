package io.roster.core.partition;

import io.roster.core.supervisor.ChildResult;

/** The result of {@link PartitionSupervisorRef#resize}. */
public sealed interface ResizeResult {

  record Resized(int partitions) implements ResizeResult {}

  /** A partition failed to start, so nothing has changed. */
  record NotStarted(int partition, ChildResult why) implements ResizeResult {}
}
