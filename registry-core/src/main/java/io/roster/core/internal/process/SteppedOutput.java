package io.roster.core.internal.process;

import java.util.concurrent.Executor;

/** Holds the output of a worker's process, which leaves or is dropped step by step. Thread-safe. */
public interface SteppedOutput extends Executor {

  /** Waits like the other output of its step, but also runs if that step is undone. */
  interface Cleanup extends Runnable {}

  /** The number of the running step. The output of earlier steps leaves without waiting for it. */
  long current();
}
