package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Observes the exit of a process from any thread. The reason is {@code NoProcess} if it was already
 * dead.
 */
public interface ExitWatch {

  /** Waits for the exit. Returns empty on timeout; the watch then stays active. */
  Optional<ExitReason> await(Duration timeout);

  /** The exit reason, if the process has exited. */
  Optional<ExitReason> reason();

  /** Calls {@code action} once, on the thread that terminates the process. It must not block. */
  void whenExited(Consumer<ExitReason> action);

  /**
   * Sends a {@link Signal.Exit} message to a local process, even if its mailbox is full. Cheaper
   * than a monitor, but cannot be flushed.
   */
  void notifyOnExit(Pid process);

  void cancel();
}
