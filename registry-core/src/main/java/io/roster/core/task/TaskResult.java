package io.roster.core.task;

import io.roster.core.signal.ExitReason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The result of a task. */
public sealed interface TaskResult<T extends @Nullable Object> {

  record Done<T extends @Nullable Object>(T value) implements TaskResult<T> {}

  /** The task exited without a value. */
  record Exited<T extends @Nullable Object>(ExitReason reason) implements TaskResult<T> {}

  record TimedOut<T extends @Nullable Object>(Duration waited) implements TaskResult<T> {}

  /** Returns the value or throws {@link TaskException}. */
  default T orElseThrow() {
    return switch (this) {
      case Done<T>(T value) -> value;
      case Exited<T> exited -> throw new TaskException(this);
      case TimedOut<T> timedOut -> throw new TaskException(this);
    };
  }
}
