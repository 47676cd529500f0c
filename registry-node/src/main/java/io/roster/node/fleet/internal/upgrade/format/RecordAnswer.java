package io.roster.node.fleet.internal.upgrade.format;

import io.roster.node.fleet.internal.upgrade.format.WorkerRecord.Branch;
import java.util.List;

/** The result of a {@link RecordOperation}. */
public sealed interface RecordAnswer {

  record Opened(WorkerRecord record) implements RecordAnswer {}

  /** Not opened: the record has an unexpected epoch, or the worker has ended. */
  record Held(Epoch epoch, long generation, WorkerRecord.Status status) implements RecordAnswer {}

  /** The write is replicated, or the epoch is confirmed. The worker must merge the branches. */
  record Stored(long version, List<Branch> unmerged) implements RecordAnswer {}

  /**
   * Not confirmed: this process has not written, but the other side of a split has. The record must
   * be opened again to load that state.
   */
  record Outdated() implements RecordAnswer {}

  /** A later epoch has opened the record. {@code isIncluded}: the write was stored before that. */
  record Superseded(Epoch by, boolean isIncluded) implements RecordAnswer {}

  /**
   * The store has lost the record or its latest writes. The process that has it open restores it.
   * No other process may start with an empty state.
   */
  record Lost() implements RecordAnswer {}

  /** The operation was not applied. */
  record Unavailable(String detail) implements RecordAnswer {}

  /** The operation may have been applied. Retry it unchanged. */
  record Indeterminate(String detail) implements RecordAnswer {}
}
