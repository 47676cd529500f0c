package io.roster.node.fleet.internal.upgrade.format;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Held;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Lost;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Opened;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Outdated;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Stored;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Superseded;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord.Status;
import java.util.List;
import java.util.Optional;

/** An atomic, idempotent change of one {@link WorkerRecord}. */
public sealed interface RecordOperation {

  ProcessName name();

  Applied apply(Optional<WorkerRecord> present);

  /** {@code next} is empty if the record is unchanged. */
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
   * Opens the record with a greater epoch: a compare-and-set on the epoch.
   *
   * @param isNew whether a missing record may be created; otherwise it counts as lost
   * @param over the epoch that may be replaced even if it has the record open
   * @param overVersion the version that {@code over} has stored, or zero if it is unknown
   */
  record Open(
      ProcessName name,
      long generation,
      boolean isNew,
      Optional<Epoch> over,
      long overVersion,
      Epoch epoch)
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
        // The record was lost, and a replaced process has restored an old version.
        return Applied.keep(new Lost());
      }
      boolean isExpected = over.equals(Optional.of(present.epoch()));
      if (isExpected && present.version() < overVersion) {
        // The store has lost an acknowledged write. Only its writer can restore it.
        return Applied.keep(new Lost());
      }
      boolean isLater = epoch.compareTo(present.epoch()) > 0;
      if (isLater && generation > present.generation()) {
        return begin();
      }
      boolean isFree =
          present.status() == Status.CLOSED || (present.status() == Status.OPEN && isExpected);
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
   * @param change relative to the state of {@code version - 1}
   * @param merged the branches that are now part of the state
   * @param kept the branches that could not be merged
   */
  record Write(
      ProcessName name,
      Epoch epoch,
      long version,
      StateChange change,
      List<Epoch> merged,
      List<Epoch> kept)
      implements RecordOperation {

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

  /** Checks that the epoch is still the latest and that its last write is still stored. */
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

  /** Writes a lost record back in full. */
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
   * Records that the epoch's process has exited. After a final close, the worker never restarts.
   */
  record Close(ProcessName name, Epoch epoch, boolean isFinal) implements RecordOperation {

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
      return Applied.write(isFinal ? present.ended() : present.closed());
    }
  }

  /** Deletes a kept branch. Returns {@code Stored} even if the branch does not exist. */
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
