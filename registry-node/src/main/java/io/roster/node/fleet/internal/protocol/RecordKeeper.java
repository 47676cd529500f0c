package io.roster.node.fleet.internal.protocol;

import static io.roster.core.machine.Machine.NEVER;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.worker.Durability;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A process's copy of its record, and its one pending operation. The server keeps running during a
 * write; the next write covers all messages handled in the meantime.
 */
final class RecordKeeper {

  private static final long RETRY_NANOS = 100_000_000;

  private final Durability durability;
  private final BooleanSupplier mayWriteRanges;

  /** What the store is known to hold; null until the record is open. */
  private @Nullable WorkerRecord record;

  /** The record once {@link #pending} has succeeded; null if that changes nothing. */
  private @Nullable WorkerRecord next;

  /** Retried unchanged until its result is certain. */
  private @Nullable RecordOperation pending;

  private long retryNanos = NEVER;

  /** When the last write or confirmation was first submitted. */
  private long submittedNanos;

  /** Whether the result of an attempt of the last write is unknown. */
  private boolean hasUnknownAttempt;

  /** The server's first state, from the store or from {@code init}. */
  private Optional<ByteString> initial = Optional.empty();

  private long handled;

  /** The number of handled messages that the last submitted write or confirmation covers. */
  private long covered;

  /** Whether the record must be written or confirmed even if the server has handled nothing. */
  private boolean needsCheck;

  private long writtenNanos;

  /** The result of the last merge, until it is written. */
  private List<Epoch> merged = List.of();

  private List<Epoch> kept = List.of();

  RecordKeeper(WorkerSetup setup) {
    durability = setup.durability();
    mayWriteRanges = setup.mayWriteRanges();
  }

  boolean isOpen() {
    return record != null;
  }

  WorkerRecord record() {
    return requireNonNull(record, "the record is not open");
  }

  void opened(WorkerRecord opened, long nowNanos) {
    record = opened;
    writtenNanos = nowNanos;
    needsCheck = opened.branches().stream().anyMatch(branch -> !branch.isKept());
  }

  void loaded(Optional<ByteString> state) {
    initial = state;
  }

  void handled(long count) {
    handled = count;
  }

  long covered() {
    return covered;
  }

  void requestCheck() {
    needsCheck = isOpen();
  }

  boolean needsCheck() {
    return needsCheck;
  }

  void merged(List<Epoch> merged, List<Epoch> kept) {
    this.merged = merged;
    this.kept = kept;
    needsCheck = true;
  }

  boolean isWaiting() {
    return pending != null;
  }

  /** Whether the server has a state that is not stored. */
  boolean isDirty() {
    return !(durability instanceof Durability.Never)
        && (handled > covered || !merged.isEmpty() || !kept.isEmpty());
  }

  /** When the next write or confirmation is due. */
  long dueNanos() {
    if (needsCheck) {
      return Long.MIN_VALUE;
    }
    if (!isDirty()) {
      return NEVER;
    }
    return switch (durability) {
      case Durability.EachAnswer() -> Long.MIN_VALUE;
      case Durability.Interval(var interval) -> writtenNanos + interval.toNanos();
      case Durability.OnMove(), Durability.Never() -> NEVER;
    };
  }

  long retryNanos() {
    return retryNanos;
  }

  /** The operation that stores {@code state}, or confirms the epoch if nothing has changed. */
  RecordOperation write(ByteString state, long nowNanos) {
    writtenNanos = nowNanos;
    WorkerRecord known = record();
    if (known.state().equals(Optional.of(state)) && merged.isEmpty() && kept.isEmpty()) {
      return confirm(nowNanos);
    }
    ByteString before = known.state().orElse(ByteString.EMPTY);
    var change = StateChange.between(before, state);
    if (change.ranges().size() > 1 && !mayWriteRanges.getAsBoolean()) {
      change = StateChange.covering(before, state);
    }
    var write =
        new RecordOperation.Write(
            known.name(), known.epoch(), known.version() + 1, change, merged, kept);
    next = known.written(state, merged, kept);
    merged = List.of();
    kept = List.of();
    return cover(write, nowNanos);
  }

  RecordOperation confirm(long nowNanos) {
    WorkerRecord known = record();
    return cover(
        new RecordOperation.Confirm(known.name(), known.epoch(), known.version()), nowNanos);
  }

  private RecordOperation cover(RecordOperation operation, long nowNanos) {
    submittedNanos = nowNanos;
    hasUnknownAttempt = false;
    covered = handled;
    needsCheck = false;
    return begin(operation);
  }

  RecordOperation restore() {
    return begin(new RecordOperation.Restore(latest()));
  }

  private WorkerRecord latest() {
    return next == null ? record() : next;
  }

  /** Whether callers may have seen a state that is not stored. */
  boolean hasUnsaved() {
    return !durability.holdsAnswers() && (next != null || isDirty());
  }

  /** Adds {@code state} to the successor's record as a branch, if it has changed. */
  Optional<RecordOperation> branch(ByteString state) {
    return record().state().or(() -> initial).equals(Optional.of(state))
        ? Optional.empty()
        : Optional.of(
            begin(new RecordOperation.Restore(latest().written(state, merged, kept).closed())));
  }

  RecordOperation begin(RecordOperation operation) {
    pending = operation;
    retryNanos = NEVER;
    return operation;
  }

  Optional<RecordOperation> answered() {
    var operation = Optional.ofNullable(pending);
    pending = null;
    return operation;
  }

  /**
   * Whether held output has waited for the store for longer than a working store needs. A restore
   * does not count: it may carry the only copy of acknowledged writes.
   */
  boolean isStalled(long nowNanos) {
    return durability.holdsAnswers()
        && isWaiting()
        && !(pending instanceof RecordOperation.Restore)
        && nowNanos - submittedNanos >= RETRY_NANOS;
  }

  /**
   * The number of handled messages whose write may have been stored; zero if none may have. A
   * record that lacks the write proves nothing after an unknown result: a merge may still add it.
   */
  long uncertain() {
    boolean isInFlight = isWaiting() && retryNanos == NEVER;
    return isWrite() && (isInFlight || hasUnknownAttempt) ? covered : 0;
  }

  void retryLater(RecordOperation operation, RecordAnswer answer, long nowNanos) {
    hasUnknownAttempt |= answer instanceof RecordAnswer.Indeterminate;
    pending = operation;
    retryNanos = nowNanos + RETRY_NANOS;
  }

  Optional<RecordOperation> dueRetry(long nowNanos) {
    if (nowNanos < retryNanos) {
      return Optional.empty();
    }
    retryNanos = NEVER;
    return Optional.ofNullable(pending);
  }

  /** Whether the last operation changes the state, as opposed to confirming it. */
  boolean isWrite() {
    return next != null;
  }

  void stored(List<Branch> unmerged) {
    record = unmerged.isEmpty() ? latest() : latest().joinedBy(unmerged);
    next = null;
  }
}
