package io.roster.worker;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * When the state of a worker is stored outside its process.
 *
 * <p>Unless replies wait for the write, a handler's output leaves when the handler ends. It leaves
 * earlier only if the handler makes a call, sends 10,000 signals or runs for two to three seconds.
 * With {@link WorkerType#withoutRollback}, it leaves at once. In all cases, a send to another node
 * returns {@code Delivered} before it is tried, unless the message is too large or cannot be
 * encoded.
 */
public sealed interface Durability {

  /**
   * Before any output of the worker leaves its node. Acknowledged work is never lost, and a
   * replaced process cannot reply. The default.
   */
  record EachAnswer() implements Durability {}

  /**
   * Periodically, and when the worker moves. A reply waits for the end of its handler, but not for
   * a write. A crash loses the work since the last write. After a pause, the old process can reply
   * until it detects its replacement.
   */
  record Interval(Duration interval) implements Durability {
    public Interval {
      checkArgument(interval.isPositive(), "expected a positive interval, got: %s", interval);
    }
  }

  /** When the worker moves or stops. A crash loses the work since then. */
  record OnMove() implements Durability {}

  /** The state is never stored. The worker restarts instead of moving. */
  record Never() implements Durability {}

  /** Whether replies wait until the state is stored. */
  default boolean holdsAnswers() {
    return this instanceof EachAnswer;
  }
}
