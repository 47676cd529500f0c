package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a process. It is not atomic, so the values may be slightly inconsistent.
 *
 * @param label the class that it runs, followed by its own label in parentheses
 * @param names its local names
 * @param monitors the number of monitors that it has created
 * @param watchers the number of monitors on it, including pending calls
 * @param handled the number of messages that it has received
 * @param busyNanos the total run time of its handlers
 * @param ancestors its parent, that process's parent and so on
 * @param callers a server's current caller, or the chain of processes that a task works for
 * @param currentCall the call that a server is handling
 * @see <a href="https://www.erlang.org/doc/apps/erts/erlang.html#process_info/2">process_info</a>
 */
public record ProcessInfo(
    Pid pid,
    String label,
    Status status,
    List<ProcessName> names,
    List<Pid> links,
    int monitors,
    int watchers,
    int mailboxLength,
    long handled,
    long busyNanos,
    boolean trapsExits,
    List<Pid> ancestors,
    List<Pid> callers,
    Optional<Object> currentCall) {

  public enum Status {
    WAITING,
    RUNNING,
    SUSPENDED,
    EXITED
  }
}
