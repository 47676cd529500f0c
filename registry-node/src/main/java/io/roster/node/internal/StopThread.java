package io.roster.node.internal;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Shields the steps that stop a node from interrupts. Applications often stop on an interrupted
 * thread, where waits, file channels and Hazelcast would all fail and lose state.
 */
public final class StopThread {
  private StopThread() {}

  /**
   * Runs {@code steps} on a new thread, waits for them and rethrows their exception. If the caller
   * is interrupted before or meanwhile, its flag is set on return.
   */
  public static void run(String node, Runnable steps) {
    var task = new FutureTask<>(steps, true);
    Thread.ofPlatform().daemon().name("stop@" + node).start(task);
    try {
      var _ = Uninterruptibles.getUninterruptibly(task);
    } catch (ExecutionException e) {
      if (e.getCause() != null) {
        Throwables.throwIfUnchecked(e.getCause());
      }
      throw new IllegalStateException(e);
    }
  }
}
