package io.roster.core.time;

import java.time.Duration;
import java.util.Optional;

/** Runs short actions after a delay. Thread-safe. */
public interface Timers {

  /** Runs {@code action} once. It must not block. */
  Scheduled after(Duration delay, Runnable action);

  @FunctionalInterface
  interface Scheduled {

    /** Returns true if this call prevented the action from running. */
    boolean cancel();

    /** The remaining delay. Empty if the timer has fired, is cancelled or does not track it. */
    default Optional<Duration> remaining() {
      return Optional.empty();
    }
  }
}
