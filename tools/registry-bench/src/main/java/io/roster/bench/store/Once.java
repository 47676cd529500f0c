package io.roster.bench.store;

import static com.google.common.base.Preconditions.checkState;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A step that several rows need. It runs at most once. */
public final class Once<T> {

  private final FutureTask<T> task;

  public Once(Callable<T> step) {
    task = new FutureTask<>(step);
  }

  public T get() throws Exception {
    checkState(task.state() != Future.State.FAILED, "it needs a step that has failed above");
    task.run();
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }
}
