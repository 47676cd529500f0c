package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;

/**
 * Releases a resource of a process; see {@link ProcessSystem#onExit}. Runs once, on the thread that
 * terminates the process, after the process is dead and before links and monitors fire. Must not
 * block or throw.
 */
@FunctionalInterface
public interface ExitHook {

  void onExit(Pid pid, ExitReason reason);
}
