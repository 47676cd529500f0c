package io.roster.core.internal.carrier;

import java.util.function.BooleanSupplier;

/**
 * Network I/O that carriers perform between turns, so that a process runs on the core that read its
 * message. Any carrier can perform it, but only one at a time. Thread-safe.
 */
public interface CarrierIo {

  /** Performs ready I/O without blocking. Returns false if another thread is performing I/O. */
  boolean poll();

  /**
   * Like {@link #poll}, but waits until I/O is ready.
   *
   * @param mayWait checked once {@link #wake} can interrupt the wait, so that no wake-up is lost
   */
  boolean await(BooleanSupplier mayWait);

  void wake();

  /** Whether work is pending, such as outgoing messages. */
  boolean isDue();

  /** Whether no thread is waiting for I/O or has performed any since the last call. */
  boolean isNeglected();
}
