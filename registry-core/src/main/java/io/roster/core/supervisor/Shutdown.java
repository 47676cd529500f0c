package io.roster.core.supervisor;

import java.time.Duration;

/**
 * How a supervisor stops a child.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/supervisor.html#t:shutdown/0">shutdown</a>
 */
public sealed interface Shutdown {

  /** Kills it. */
  record Brutal() implements Shutdown {}

  /** Sends a shutdown signal, and kills it after {@code time}. */
  record Within(Duration time) implements Shutdown {
    public Within {
      if (time.isNegative()) {
        throw new IllegalArgumentException(
            "expected a shutdown time of zero or more, got: " + time);
      }
    }
  }

  /** Sends a shutdown signal and waits without a limit. */
  record Unbounded() implements Shutdown {}
}
