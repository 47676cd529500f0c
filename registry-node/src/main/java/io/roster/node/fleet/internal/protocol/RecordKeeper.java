package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.StateChange;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The record of one worker as its process knows it, and the one operation on it that is under way.
 * Meanwhile the server goes on; the next write covers all that it has handled by then.
 */
final class RecordKeeper {

  static final long NEVER = Long.MAX_VALUE;
  private static final long REPEAT_NANOS = 100_000_000;

  private final Durability durability;

  /** What the store is known to hold; null until the record is open. */
  private @Nullable WorkerRecord record;

  /** The record once {@link #pending} has succeeded; null if that changes nothing. */
  private @Nullable WorkerRecord next;

  /** The operation that has no certain answer yet. It is repeated unchanged until it has one. */
  private @Nullable RecordOperation pending;

  /** When to repeat {@link #pending}; {@link #NEVER} while its answer is awaited. */
  private long repeatNanos = NEVER;

  /** What the server began with, whether it was stored or made by {@code init}. */
  private Optional<ByteString> initial = Optional.empty();

  /** How many messages the server has handled. */
  private long handled;

  /** How many of them the latest write or confirmation covers, whether it has succeeded or not. */
  private long covered;

  /** Whether the record must be written or confirmed even if the server has handled nothing. */
  private boolean isInDoubt;

  private long writtenNanos;

  /** Branches that the state contains now, or that stay for an operator; not stored yet. */
  private List<Epoch> merged = List.of();

  private List<Epoch> kept = List.of();

  RecordKeeper(Durability durability) {
    this.durability = durability;
  }

  boolean isOpen() {
    return record != null;
  }

  WorkerRecord record() {
    WorkerRecord known = record;
    if (known == null) {
      throw new IllegalStateException("invariant: the record is open");
    }
    return known;
  }

  void opened(WorkerRecord opened, long nowNanos) {
    record = opened;
    writtenNanos = nowNanos;
    isInDoubt = opened.branches().stream().anyMatch(branch -> !branch.isKept());
  }

  void began(Optional<ByteString> state) {
    initial = state;
  }

  void handled(long count) {
    handled = count;
  }

  long covered() {
    return covered;
  }

  void doubt() {
    isInDoubt = isOpen();
  }

  boolean isInDoubt() {
    return isInDoubt;
  }

  void merged(List<Epoch> merged, List<Epoch> kept) {
    this.merged = merged;
    this.kept = kept;
    isInDoubt = true;
  }

  /** The state cannot be written: what the server has produced since the last write is dropped. */
  void dropUnwritten() {
    covered = handled;
    merged = List.of();
    kept = List.of();
  }

  /** Whether an operation has no certain answer yet. */
  boolean isWaiting() {
    return pending != null;
  }

  /** Whether the server has a state that is not stored. */
  boolean isBehind() {
    return !(durability instanceof Durability.Never)
        && (handled > covered || !merged.isEmpty() || !kept.isEmpty());
  }

  /** When the state is to be written, or the epoch to be confirmed. */
  long dueNanos() {
    if (isInDoubt) {
      return Long.MIN_VALUE;
    }
    if (!isBehind()) {
      return NEVER;
    }
    return switch (durability) {
      case Durability.EachAnswer() -> Long.MIN_VALUE;
      case Durability.Interval(var interval) -> writtenNanos + interval.toNanos();
      case Durability.OnMove(), Durability.Never() -> NEVER;
    };
  }

  /** When to submit the operation again that has no certain answer. */
  long repeatNanos() {
    return repeatNanos;
  }

  /** The operation that stores {@code state}, or confirms the epoch if nothing has changed. */
  RecordOperation write(ByteString state, long nowNanos) {
    writtenNanos = nowNanos;
    WorkerRecord known = record();
    if (known.state().equals(Optional.of(state)) && merged.isEmpty() && kept.isEmpty()) {
      return confirm();
    }
    var change = StateChange.between(known.state().orElse(ByteString.EMPTY), state);
    var write =
        new RecordOperation.Write(
            known.name(), known.epoch(), known.version() + 1, change, merged, kept);
    next = known.written(state, merged, kept);
    merged = List.of();
    kept = List.of();
    return cover(write);
  }

  /** The operation that confirms the epoch. */
  RecordOperation confirm() {
    WorkerRecord known = record();
    return cover(new RecordOperation.Confirm(known.name(), known.epoch(), known.version()));
  }

  private RecordOperation cover(RecordOperation operation) {
    covered = handled;
    isInDoubt = false;
    return begin(operation);
  }

  /** The operation that writes the record back after the store has lost it. */
  RecordOperation restore() {
    return begin(new RecordOperation.Restore(latest()));
  }

  private WorkerRecord latest() {
    return next == null ? record() : next;
  }

  /**
   * Whether callers may have been told of a state that was not stored before another process took
   * the record. With {@code EachAnswer} nobody has.
   */
  boolean hasUnsaved() {
    return !durability.holdsAnswers() && (next != null || isBehind());
  }

  /** The operation that adds {@code state} to the record of the other process, if it is new. */
  Optional<RecordOperation> branch(ByteString state) {
    return record().state().or(() -> initial).equals(Optional.of(state))
        ? Optional.empty()
        : Optional.of(
            begin(new RecordOperation.Restore(latest().written(state, merged, kept).closed())));
  }

  RecordOperation begin(RecordOperation operation) {
    pending = operation;
    repeatNanos = NEVER;
    return operation;
  }

  /** Takes the operation that was answered. */
  Optional<RecordOperation> answered() {
    var operation = Optional.ofNullable(pending);
    pending = null;
    return operation;
  }

  /** The answer was not certain. */
  void repeatLater(RecordOperation operation, long nowNanos) {
    pending = operation;
    repeatNanos = nowNanos + REPEAT_NANOS;
  }

  /** The operation to repeat, if it is time. */
  Optional<RecordOperation> repeat(long nowNanos) {
    if (nowNanos < repeatNanos) {
      return Optional.empty();
    }
    repeatNanos = NEVER;
    return Optional.ofNullable(pending);
  }

  /** Whether the operation that was answered changes the state, and does not only confirm it. */
  boolean isWrite() {
    return next != null;
  }

  /**
   * The latest write or confirmation has succeeded.
   *
   * @param unmerged states that another part of the cluster has added to the record
   */
  void stored(List<Branch> unmerged) {
    WorkerRecord known = next == null ? record() : next;
    record = unmerged.isEmpty() ? known : known.joinedBy(unmerged);
    next = null;
  }
}
