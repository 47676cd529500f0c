package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;

/**
 * An event of a process that {@link ProcessSystem#trace} observes.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/sys.html#trace/2">sys:trace</a>
 */
public sealed interface TraceEvent {

  Pid pid();

  /** The process received a message. */
  record Took(Pid pid, Object message) implements TraceEvent {}

  /** A server's handler returned after {@code nanos}. */
  record Handled(Pid pid, Object message, long nanos) implements TraceEvent {}

  record Ended(Pid pid, ExitReason reason) implements TraceEvent {}
}
