package io.roster.node.fleet;

import java.time.Duration;

/** When the state of a worker is stored outside its process. */
public sealed interface Durability {

  /**
   * Before anything that the worker says leaves its node. What a caller was told is never lost, and
   * a process that has been replaced cannot answer. The default for a type with state.
   */
  record EachAnswer() implements Durability {}

  /**
   * At intervals, and when the worker moves. Answers leave at once: a crash loses the work since
   * the last write, and after a pause the old process may answer until it learns that it was
   * replaced.
   *
   * @param interval between two writes
   */
  record Interval(Duration interval) implements Durability {
    /** Checks the interval. */
    public Interval {
      if (!interval.isPositive()) {
        throw new IllegalArgumentException("expected a positive interval, got: " + interval);
      }
    }
  }

  /** When the worker moves or stops. A crash loses the work since then. */
  record OnMove() implements Durability {}

  /** Never: the worker has no state that is worth keeping, and starts anew instead of moving. */
  record Never() implements Durability {}

  /** Whether answers wait until the state is stored. */
  default boolean holdsAnswers() {
    return this instanceof EachAnswer;
  }
}
