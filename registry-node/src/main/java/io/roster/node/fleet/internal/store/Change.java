package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Optional;

/**
 * A write to one worker's row. It applies only while the store's header has the term and the owner
 * of {@code ownership}. Repeating it is harmless.
 *
 * @param base the version that it builds on; zero if there is no row
 * @param state empty unless the kind is {@code PUT}
 * @param merged the ids of kept states that are deleted with a {@code PUT}
 * @param before the state of version {@code base}, which a store may use to send less
 * @param isRepeat whether an earlier attempt may have applied
 * @param patch turns {@code before} into {@code state}. Present if the row has much mail, so that
 *     later changes are likely to be small
 */
public record Change(
    Ownership ownership,
    ProcessName name,
    Kind kind,
    long base,
    ByteString state,
    List<String> merged,
    Optional<ByteString> before,
    boolean isRepeat,
    Optional<StateChange> patch) {

  public Change(
      Ownership ownership,
      ProcessName name,
      Kind kind,
      long base,
      ByteString state,
      List<String> merged) {
    this(ownership, name, kind, base, state, merged, Optional.empty(), false, Optional.empty());
  }

  public Change repeated() {
    return new Change(ownership, name, kind, base, state, merged, before, true, patch);
  }

  public Change with(Optional<StateChange> next) {
    return new Change(ownership, name, kind, base, state, merged, before, isRepeat, next);
  }

  /** How many bytes of the state are new to a store that takes patches. */
  public int bytes() {
    return patch.isEmpty() ? state.size() : (int) patch.get().insertedBytes();
  }

  /** Whether it needs nothing of the earlier state. */
  public boolean isWhole() {
    return bytes() == state.size();
  }

  /** What happens to the row. */
  public enum Kind {
    /** Nothing. The result tells whether the ownership still holds. */
    CONFIRM,
    /** It gets the state, and the version {@code base + 1}. */
    PUT,
    /**
     * It is deleted with its kept states, if it has version {@code base} or does not exist. A
     * declared worker is deleted with its header, whatever its version.
     */
    DELETE,
    /**
     * Like {@code DELETE}, but leaves a row without a state and with the version {@code base + 1},
     * also if there was none. So no version returns, and an earlier attempt that is still on its
     * way cannot apply. Not for declared workers.
     */
    ERASE
  }

  /** What the store has done with a change. */
  public enum Result {
    /** It is durable, now or from an earlier attempt: the row has version {@code base + 1}. */
    COMMITTED,
    /** The ownership no longer holds. This attempt has changed nothing. */
    FENCED,
    /** The row has neither version {@code base} nor the next, as after a restore. */
    CONFLICT,
    /** The store cannot take this row, for example because of its size. It has logged why. */
    REFUSED
  }
}
