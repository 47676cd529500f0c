package io.roster.node.fleet.internal.record;

import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import java.util.List;

/** What became of a {@link RecordOperation}. */
public sealed interface RecordAnswer {

  /**
   * The record is open for the epoch that asked.
   *
   * @param record with the state to continue from
   */
  record Opened(WorkerRecord record) implements RecordAnswer {}

  /**
   * The record was not opened: another epoch than expected has it, or it has ended.
   *
   * @param epoch the latest epoch
   * @param generation the record's generation
   * @param status whether somebody has it open
   */
  record Held(Epoch epoch, long generation, WorkerRecord.Status status) implements RecordAnswer {}

  /**
   * The write is stored and replicated, or the epoch is confirmed.
   *
   * @param version the latest write
   * @param unmerged states of another part of a split cluster that the worker has yet to merge
   */
  record Stored(long version, List<Branch> unmerged) implements RecordAnswer {}

  /**
   * Not confirmed: the process has written nothing since it opened the record, and the state of
   * another part of the cluster continues the one that it has. To load that state, it opens the
   * record again.
   */
  record Outdated() implements RecordAnswer {}

  /**
   * A later epoch has opened the record: the process that asked has been replaced.
   *
   * @param by the later epoch
   * @param isIncluded whether the write was stored before
   */
  record Superseded(Epoch by, boolean isIncluded) implements RecordAnswer {}

  /**
   * The store has lost the record, or the latest writes to it. The process that has it open writes
   * it back. Nobody else may start the worker with an empty state.
   */
  record Lost() implements RecordAnswer {}

  /**
   * The operation was not carried out.
   *
   * @param detail why, for people
   */
  record Unavailable(String detail) implements RecordAnswer {}

  /**
   * The operation may have been carried out. To find out, repeat it unchanged.
   *
   * @param detail why, for people
   */
  record Indeterminate(String detail) implements RecordAnswer {}
}
