package io.roster.core.internal.hook;

import io.roster.core.internal.budget.Charge;
import java.util.concurrent.Executor;

/** Holds the output of a worker's process, which leaves or is dropped step by step. Thread-safe. */
public interface SteppedOutput extends Executor {

  /** Waits like the other output of its step, but also runs if that step is undone. */
  interface Cleanup extends Runnable {}

  /** The number of the running step. The output of earlier steps leaves without waiting for it. */
  long current();

  /** Whether output can wait for longer than its handler runs. */
  boolean waitsForWrite();

  /** Like {@link #execute}, and releases the charge when the output leaves or is dropped. */
  void execute(Runnable send, Charge charge);
}
