package io.roster.node.fleet.internal.activation;

import java.util.Optional;

/** Decides whether a worker's state may change. A refused message is undone, and has not run. */
public interface ChangeGate {

  ChangeGate OPEN = (_, _) -> Optional.empty();

  /**
   * Why the change is refused, for the caller. Thread-safe, fast, and without side effects. A new
   * id asks with the sizes 0 and 1, and a deletion with 0 and 0.
   */
  Optional<String> refuseChange(int bytesBefore, int bytesAfter);

  /** If so, no output may leave before the end of its handler. */
  default boolean mayRefuse() {
    return refuseChange(0, 1).isPresent();
  }

  /** Whether an export needs the rows to stay as they are. */
  default boolean isFrozen() {
    return refuseChange(0, 0).isPresent();
  }

  default void checkDeletion() {
    Refused.throwIfPresent(refuseChange(0, 0));
  }

  /** Ends the handling of a message. It never reaches the worker's code. */
  final class Refused extends RuntimeException {

    Refused(String reason) {
      super(reason, null, false, false);
    }

    static void throwIfPresent(Optional<String> refusal) {
      if (refusal.isPresent()) {
        throw new Refused(refusal.get());
      }
    }
  }
}
