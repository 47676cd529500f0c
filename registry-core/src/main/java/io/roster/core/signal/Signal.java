package io.roster.core.signal;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Anything sent between processes. All signals from one sender to one receiver arrive in order.
 *
 * @see <a href="https://www.erlang.org/doc/system/ref_man_processes.html#signals">signals</a>
 */
public sealed interface Signal {

  /**
   * A user message.
   *
   * @param deadlineNanos when a call expires ({@link System#nanoTime}), or {@link #NO_DEADLINE}
   * @param monitor a remote caller's monitor of the server; removing it cancels the call
   * @param traceparent the sender's W3C trace context, or empty
   */
  record Message(Object body, long deadlineNanos, @Nullable Ref monitor, String traceparent)
      implements Signal {

    public static final long NO_DEADLINE = Long.MAX_VALUE;

    /** Longer timeouts count as unlimited. */
    private static final long BUDGET_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

    public Message(Object body) {
      this(body, NO_DEADLINE);
    }

    public Message(Object body, long deadlineNanos) {
      this(body, deadlineNanos, null, "");
    }

    /** Converts a remote caller's remaining time to a local deadline. Zero means unlimited. */
    public static Message withBudget(Object body, long budgetMillis) {
      boolean isLimited = budgetMillis > 0 && budgetMillis < BUDGET_MILLIS_MAX;
      return isLimited
          ? new Message(body, System.nanoTime() + Duration.ofMillis(budgetMillis).toNanos())
          : new Message(body);
    }

    /** The remaining time, rounded up: 1 if the call has expired, 0 if it has no deadline. */
    public long budgetMillis() {
      return hasDeadline()
          ? Math.max(0, Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis()) + 1
          : 0;
    }

    /** Wraps {@code message} unless it is already wrapped. */
    public static Message of(Object message) {
      return message instanceof Message known ? known : new Message(message);
    }

    public Message withMonitor(@Nullable Ref other) {
      return other == null && monitor == null
          ? this
          : new Message(body, deadlineNanos, other, traceparent);
    }

    public Message withTrace(String parent) {
      return parent.equals(traceparent) ? this : new Message(body, deadlineNanos, monitor, parent);
    }

    public boolean isTraced() {
      return !traceparent.isEmpty();
    }

    public boolean hasDeadline() {
      return deadlineNanos != NO_DEADLINE;
    }

    public boolean isExpired() {
      return hasDeadline() && deadlineNanos - System.nanoTime() <= 0;
    }
  }

  /** An exit signal. If it comes from a link, even {@code Killed} can be trapped. */
  record Exit(Pid from, ExitReason reason, boolean byLink) implements Signal {}

  /**
   * Asks a server to handle its earlier messages, run {@code terminate} and exit, even if it does
   * not trap exits. Other processes treat it as an {@link Exit}.
   */
  record Stop(Pid from, ExitReason reason) implements Signal {
    public Stop {
      ExitReason.check(reason);
    }
  }

  record Link(Pid from) implements Signal {}

  /** Removes a link. The receiver acknowledges it with an {@link Unlinked} of the same id. */
  record Unlink(Pid from, long id) implements Signal {}

  record Unlinked(Pid from, long id) implements Signal {}

  record Monitor(Ref ref) implements Signal {}

  record Demonitor(Ref ref) implements Signal {}

  /** A monitored process exited. {@code object} is the destination that was monitored. */
  record Down(Ref ref, Destination object, ExitReason reason) implements Signal {}
}
