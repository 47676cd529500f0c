package io.roster.node.fleet.internal.record;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.record.RecordAnswer.Held;
import io.roster.node.fleet.internal.record.RecordAnswer.Lost;
import io.roster.node.fleet.internal.record.RecordAnswer.Opened;
import io.roster.node.fleet.internal.record.RecordAnswer.Outdated;
import io.roster.node.fleet.internal.record.RecordAnswer.Stored;
import io.roster.node.fleet.internal.record.RecordAnswer.Superseded;
import io.roster.node.fleet.internal.record.WorkerRecord.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An atomic change of one {@link WorkerRecord}. Repeating an operation whose answer was lost has no
 * further effect and gives the same answer.
 */
public sealed interface RecordOperation {

  /** The worker. */
  ProcessName name();

  /** Computes the result of the operation. */
  Applied apply(Optional<WorkerRecord> present);

  /**
   * The result of an operation.
   *
   * @param next what to store; empty if the record stays as it is
   * @param answer the answer to the caller
   */
  record Applied(Optional<WorkerRecord> next, RecordAnswer answer) {

    private static Applied open(WorkerRecord next) {
      return new Applied(Optional.of(next), new Opened(next));
    }

    private static Applied write(WorkerRecord next) {
      return new Applied(Optional.of(next), stored(next));
    }

    private static Applied keep(RecordAnswer answer) {
      return new Applied(Optional.empty(), answer);
    }

    private static Stored stored(WorkerRecord record) {
      var branches = record.branches();
      return new Stored(
          record.version(),
          branches.isEmpty() ? branches : branches.stream().filter(b -> !b.isKept()).toList());
    }
  }

  /**
   * Opens the record for a new epoch: a compare-and-set on the epoch that the caller has seen.
   *
   * @param generation the declaration of the worker that is to run
   * @param isNew whether no worker of this generation has run before; otherwise a missing record is
   *     a lost one
   * @param over the epoch that may be replaced although it has the record open
   * @param epoch the new epoch; must be greater than the latest
   */
  record Open(ProcessName name, long generation, boolean isNew, Optional<Epoch> over, Epoch epoch)
      implements RecordOperation {

    @Override
    public Applied apply(Optional<WorkerRecord> found) {
      if (found.isEmpty()) {
        return begin();
      }
      WorkerRecord present = found.get();
      if (present.epoch().equals(epoch)) {
        return Applied.keep(new Opened(present));
      }
      if (over.filter(expected -> expected.compareTo(present.epoch()) > 0).isPresent()) {
        // The record was lost, and a process that had been replaced has written an old one back.
        return Applied.keep(new Lost());
      }
      boolean isLater = epoch.compareTo(present.epoch()) > 0;
      if (isLater && generation > present.generation()) {
        return begin();
      }
      boolean isFree =
          present.status() == Status.CLOSED
              || (present.status() == Status.OPEN && over.equals(Optional.of(present.epoch())));
      return isLater && isFree && generation == present.generation()
          ? Applied.open(present.openedBy(epoch))
          : Applied.keep(new Held(present.epoch(), present.generation(), present.status()));
    }

    private Applied begin() {
      return isNew
          ? Applied.open(WorkerRecord.blank(name, generation, epoch))
          : Applied.keep(new Lost());
    }
  }

  /**
   * Stores a state.
   *
   * @param epoch who writes
   * @param version one more than the write that this one builds on
   * @param change relative to the state of that write
   * @param merged the branches that are part of this state now
   * @param kept the branches that could not be merged and are kept for an operator
   */
  record Write(
      ProcessName name,
      Epoch epoch,
      long version,
      StateChange change,
      List<Epoch> merged,
      List<Epoch> kept)
      implements RecordOperation {

    /** Copies the lists. */
    public Write {
      merged = List.copyOf(merged);
      kept = List.copyOf(kept);
    }

    @Override
    public Applied apply(Optional<WorkerRecord> found) {
      Optional<RecordAnswer> refused = refusal(found, epoch, version);
      if (refused.isPresent()) {
        return Applied.keep(refused.get());
      }
      WorkerRecord present = found.orElseThrow();
      if (version <= present.version()) {
        return Applied.keep(Applied.stored(present));
      }
      ByteString before = present.state().orElse(ByteString.EMPTY);
      return version == present.version() + 1 && change.fits(before)
          ? Applied.write(present.written(change.applyTo(before), merged, kept))
          : Applied.keep(new Lost());
    }
  }

  /**
   * Confirms that no later epoch has opened the record, and that the latest write is still there.
   */
  record Confirm(ProcessName name, Epoch epoch, long version) implements RecordOperation {

    @Override
    public Applied apply(Optional<WorkerRecord> found) {
      Optional<RecordAnswer> refused = refusal(found, epoch, version);
      if (refused.isPresent()) {
        return Applied.keep(refused.get());
      }
      WorkerRecord present = found.orElseThrow();
      if (present.version() < version) {
        return Applied.keep(new Lost());
      }
      return Applied.keep(present.isOutdated() ? new Outdated() : Applied.stored(present));
    }
  }

  /**
   * Writes a lost record back in full.
   *
   * @param record as its process knows it
   */
  record Restore(WorkerRecord record) implements RecordOperation {

    @Override
    public ProcessName name() {
      return record.name();
    }

    @Override
    public Applied apply(Optional<WorkerRecord> found) {
      if (found.isEmpty()) {
        return Applied.write(record);
      }
      WorkerRecord joined = WorkerRecord.join(found.get(), record);
      RecordAnswer answer =
          joined.epoch().equals(record.epoch())
              ? Applied.stored(joined)
              : new Superseded(joined.epoch(), joined.includes(record.epoch(), record.version()));
      return new Applied(Optional.of(joined), answer);
    }
  }

  /**
   * Notes that the process of an epoch has ended.
   *
   * @param isForGood whether the worker is not to run again
   */
  record Close(ProcessName name, Epoch epoch, boolean isForGood) implements RecordOperation {

    /** The store can carry out an operation this long after its outcome was unknown. */
    private static final Duration LATE_MAX = Duration.ofSeconds(10);

    /**
     * Whether the record may still be open, or be opened, for a process that has ended.
     *
     * @param answer to this operation
     * @param ended how long ago the process has ended
     */
    public boolean isToRepeat(RecordAnswer answer, Duration ended) {
      return switch (answer) {
        case RecordAnswer.Unavailable _, RecordAnswer.Indeterminate _ -> true;
        // The opening of this epoch may be under way although its process has given up.
        case Lost _ -> ended.compareTo(LATE_MAX) < 0;
        case Opened _, Held _, Stored _, Outdated _, Superseded _ -> false;
      };
    }

    @Override
    public Applied apply(Optional<WorkerRecord> found) {
      Optional<RecordAnswer> refused = refusal(found, epoch, 0);
      if (refused.isPresent()) {
        return Applied.keep(refused.get());
      }
      WorkerRecord present = found.orElseThrow();
      if (present.status() == Status.ENDED) {
        return Applied.keep(Applied.stored(present));
      }
      return Applied.write(isForGood ? present.ended() : present.closed());
    }
  }

  /**
   * Deletes a branch that is kept for an operator. Its answer is {@code Stored} even if there is no
   * such branch.
   *
   * @param branch the epoch that wrote it
   */
  record Discard(ProcessName name, Epoch branch) implements RecordOperation {

    @Override
    public Applied apply(Optional<WorkerRecord> found) {
      return found
          .map(present -> Applied.write(present.without(branch)))
          .orElseGet(() -> Applied.keep(new Lost()));
    }
  }

  private static Optional<RecordAnswer> refusal(
      Optional<WorkerRecord> found, Epoch epoch, long version) {
    if (found.isEmpty() || found.get().epoch().compareTo(epoch) < 0) {
      return Optional.of(new Lost());
    }
    WorkerRecord present = found.get();
    return present.epoch().equals(epoch)
        ? Optional.empty()
        : Optional.of(new Superseded(present.epoch(), present.includes(epoch, version)));
  }
}
