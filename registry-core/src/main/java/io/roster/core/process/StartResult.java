package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import java.time.Duration;

/**
 * The result of a start. Unless it is {@link Started}, the process has exited and released its
 * name.
 */
public sealed interface StartResult<H> {

  record Started<H>(Pid pid, H handle) implements StartResult<H> {}

  /** {@code init} chose not to run. */
  record Ignored<H>() implements StartResult<H> {}

  /** The process {@code pid} already has the name. */
  record AlreadyStarted<H>(Pid pid) implements StartResult<H> {}

  /** {@code init} stopped or threw, or the process was terminated during the start. */
  record Failed<H>(ExitReason reason) implements StartResult<H> {}

  /** {@code init} took too long, so the process was killed. */
  record TimedOut<H>(Duration waited) implements StartResult<H> {}

  /** Returns the handle or throws {@link StartException}. */
  default H orElseThrow() {
    return switch (this) {
      case Started<H>(Pid pid, H handle) -> handle;
      case Ignored<H> unused -> throw new StartException(this);
      case AlreadyStarted<H> unused -> throw new StartException(this);
      case Failed<H> unused -> throw new StartException(this);
      case TimedOut<H> unused -> throw new StartException(this);
    };
  }

  /** The failure as an exit reason; {@code Normal} for {@link Started} and {@link Ignored}. */
  default ExitReason reason() {
    return switch (this) {
      case Started<H> started -> ExitReason.normal();
      case Ignored<H> ignored -> ExitReason.normal();
      case AlreadyStarted<H>(Pid pid) -> new ExitReason.Crashed("already started: " + pid);
      case Failed<H>(ExitReason reason) -> reason;
      case TimedOut<H>(Duration waited) ->
          new ExitReason.Crashed("init did not return within " + waited);
    };
  }
}
