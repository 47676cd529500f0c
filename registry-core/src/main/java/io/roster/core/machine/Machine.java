package io.roster.core.machine;

import java.util.List;

/**
 * A protocol without clock, thread or socket. The same inputs at the same times give the same
 * effects, so a simulator can run it. Not thread-safe. Times come from a monotonic clock.
 *
 * @param <I> what can happen
 * @param <E> what the machine asks its {@link Host} to do
 * @hidden Internal: public only for Roster's own packages.
 */
public interface Machine<I, E> {
  /** The wake-up time of a machine that has no timer running. */
  long NEVER = Long.MAX_VALUE;

  /** Handles one input and returns the effects, to be performed in order. */
  List<E> handle(I input, long nowNanos);

  /** Handles the timers that have expired. May be called early. */
  List<E> tick(long nowNanos);

  /**
   * When {@link #tick} is due, or {@link #NEVER}. A time in the past asks for a tick after the
   * inputs that are already queued: this is how a machine batches its output.
   */
  long wakeNanos();
}
