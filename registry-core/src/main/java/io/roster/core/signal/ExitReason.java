package io.roster.core.signal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import org.jspecify.annotations.Nullable;

/**
 * Why a process exited.
 *
 * <p>An exception becomes the summary of a {@code Crashed}, because a reason must be encodable;
 * only the crash report keeps the exception. Other nodes get its detail if that is a registered
 * message of at most 64 KiB, and they get long reasons shortened. After {@code Moved}, messages are
 * forwarded to the new pid for a minute, and linked processes keep running.
 *
 * @see <a href="https://www.erlang.org/doc/system/ref_man_processes.html#process-termination">exit
 *     reasons</a>
 */
public sealed interface ExitReason {

  /** The process finished its work. Monitors fire, but linked processes keep running. */
  record Normal() implements ExitReason {}

  /** The process was asked to stop. {@code detail} may be empty. */
  record Shutdown(String detail) implements ExitReason {}

  /** The process was killed. This signal cannot be trapped unless it arrives over a link. */
  record Killed() implements ExitReason {}

  /**
   * The process's code failed.
   *
   * @param detail an immutable value; other nodes receive it if both nodes register its type
   */
  record Crashed(String summary, @Nullable Object detail) implements ExitReason {

    public Crashed(String summary) {
      this(summary, null);
    }
  }

  /** The process had already exited or never existed. */
  record NoProcess() implements ExitReason {}

  /** The node is unreachable. The process may still be alive. */
  record NoConnection(NodeName node) implements ExitReason {}

  /** The process continues under the pid {@code to}. */
  record Moved(Pid to) implements ExitReason {}

  /** The process's node is leaving the cluster. */
  record NodeLeaving(NodeName node) implements ExitReason {}

  /** The name scope requires a majority, and the process is on the minority side of a split. */
  record QuorumLost(String scope) implements ExitReason {}

  /** The process lost its name to {@code winner} when a split healed. */
  record NameConflict(ProcessName name, Pid winner) implements ExitReason {}

  /** A worker rejected a call because its state is unreachable. The process keeps running. */
  record StateUnreachable(ProcessName worker) implements ExitReason {

    @Override
    public String toString() {
      return "the state of worker " + worker + " cannot be reached";
    }
  }

  static ExitReason normal() {
    return new Normal();
  }

  static ExitReason shutdown() {
    return new Shutdown("");
  }

  static ExitReason killed() {
    return new Killed();
  }

  static ExitReason noProcess() {
    return new NoProcess();
  }

  /** Rejects null, which would leave a process half terminated. */
  static void check(@Nullable ExitReason reason) {
    if (reason == null) {
      throw new IllegalArgumentException("expected an exit reason, got: null");
    }
  }

  /** Whether a transient child stays stopped after this exit. */
  default boolean isExpected() {
    return switch (this) {
      case Normal normal -> true;
      case Shutdown shutdown -> true;
      case Killed killed -> false;
      case Crashed crashed -> false;
      case NoProcess noProcess -> false;
      case NoConnection noConnection -> false;
      case Moved moved -> false;
      case NodeLeaving leaving -> false;
      case QuorumLost quorumLost -> false;
      case NameConflict conflict -> false;
      case StateUnreachable unreachable -> false;
    };
  }

  /**
   * Whether the cluster stopped the process deliberately. Supervisors neither restart it nor count
   * the exit against their restart limit. They do restart a child that only got the reason from
   * another process, through a link or a monitor.
   */
  default boolean isRelinquished() {
    return switch (this) {
      case Moved moved -> true;
      case NodeLeaving leaving -> true;
      case QuorumLost quorumLost -> true;
      case NameConflict conflict -> true;
      case Normal normal -> false;
      case Shutdown shutdown -> false;
      case Killed killed -> false;
      case Crashed crashed -> false;
      case NoProcess noProcess -> false;
      case NoConnection noConnection -> false;
      case StateUnreachable unreachable -> false;
    };
  }
}
