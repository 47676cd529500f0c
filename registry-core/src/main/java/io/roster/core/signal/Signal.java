package io.roster.core.signal;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What can arrive at a process. Immutable.
 *
 * <p>Signals of one sender to one receiver keep their order, whatever their kind.
 *
 * @see <a href="https://www.erlang.org/doc/system/ref_man_processes.html#signals">signals</a>
 */
public sealed interface Signal {

  /**
   * A message of the user's.
   *
   * @param body what was sent
   * @param deadlineNanos for a call the time at which its caller gives up, as {@link
   *     System#nanoTime} has it; {@link #NO_DEADLINE} for everything else
   * @param monitor for a call between nodes the caller's monitor of the server: when it is removed,
   *     the caller has given up
   * @param traceparent the sender's W3C trace context, or empty
   */
  record Message(Object body, long deadlineNanos, @Nullable Ref monitor, String traceparent)
      implements Signal {

    /** The deadline of a message that never expires. */
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    /** Ten years; whoever waits longer waits without a limit. */
    private static final long BUDGET_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

    /** A message without a deadline. */
    public Message(Object body) {
      this(body, NO_DEADLINE);
    }

    /** A message without a monitor. */
    public Message(Object body, long deadlineNanos) {
      this(body, deadlineNanos, null, "");
    }

    /**
     * A call that has come from another node, whose clock is not this one's.
     *
     * @param budgetMillis how long the caller still waits; zero if it waits without a limit
     */
    public static Message withBudget(Object body, long budgetMillis) {
      boolean isLimited = budgetMillis > 0 && budgetMillis < BUDGET_MILLIS_MAX;
      return isLimited
          ? new Message(body, System.nanoTime() + Duration.ofMillis(budgetMillis).toNanos())
          : new Message(body);
    }

    /**
     * How long the caller still waits, rounded up; one if it has given up, zero if it waits without
     * a limit.
     */
    public long budgetMillis() {
      return hasDeadline()
          ? Math.max(0, Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis()) + 1
          : 0;
    }

    /** {@code message} itself if it is one already, else a message without a deadline. */
    public static Message of(Object message) {
      return message instanceof Message known ? known : new Message(message);
    }

    /** The same message with another monitor, or with none. */
    public Message withMonitor(@Nullable Ref other) {
      return other == null && monitor == null
          ? this
          : new Message(body, deadlineNanos, other, traceparent);
    }

    /** The same message as a part of a trace. */
    public Message withTrace(String parent) {
      return parent.equals(traceparent) ? this : new Message(body, deadlineNanos, monitor, parent);
    }

    /** Whether it is a part of a trace. */
    public boolean isTraced() {
      return !traceparent.isEmpty();
    }

    /** Whether it expires. */
    public boolean hasDeadline() {
      return deadlineNanos != NO_DEADLINE;
    }

    /** Whether its deadline has passed. */
    public boolean isExpired() {
      return hasDeadline() && deadlineNanos - System.nanoTime() <= 0;
    }
  }

  /**
   * A request to end, or the news that a linked process ended.
   *
   * @param from who sent it, or the linked process
   * @param reason why
   * @param byLink whether it came over a link: then it can be trapped whatever the reason
   */
  record Exit(Pid from, ExitReason reason, boolean byLink) implements Signal {}

  /**
   * A request to stop in an orderly way: a server handles what came before and runs its {@code
   * terminate}, whether it traps exits or not; for any other process this is an {@link Exit}.
   *
   * @param from who asks
   * @param reason why
   */
  record Stop(Pid from, ExitReason reason) implements Signal {
    /** Checks that there is a reason. */
    public Stop {
      ExitReason.check(reason);
    }
  }

  /**
   * A link from {@code from} to the receiver.
   *
   * @param from the process that made the link
   */
  record Link(Pid from) implements Signal {}

  /**
   * The end of a link, to be acknowledged by {@link Unlinked}.
   *
   * @param from the process that ended it
   * @param id tells this end from others of the same two processes
   */
  record Unlink(Pid from, long id) implements Signal {}

  /**
   * An {@link Unlink} was heard: whatever {@code from} sends from here on knows of it.
   *
   * @param from the process that was unlinked
   * @param id the id of that unlink
   */
  record Unlinked(Pid from, long id) implements Signal {}

  /**
   * A wish to hear of the receiver's end: a {@link Down} then goes to {@code ref}'s node.
   *
   * @param ref the monitor
   */
  record Monitor(Ref ref) implements Signal {}

  /**
   * The end of that wish.
   *
   * @param ref the monitor
   */
  record Demonitor(Ref ref) implements Signal {}

  /**
   * A monitored process ended. Addressed to the node of {@code ref}.
   *
   * @param ref the monitor, which fires once
   * @param object what was monitored: the pid, or the name on a node as it was given
   * @param reason why it ended
   */
  record Down(Ref ref, Destination object, ExitReason reason) implements Signal {}
}
