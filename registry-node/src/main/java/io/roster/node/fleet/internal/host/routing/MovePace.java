package io.roster.node.fleet.internal.host.routing;

import io.roster.core.process.SendResult;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleFunction;

/**
 * Sends the messages of one moving worker as fast as its link takes them. It keeps the link's
 * buffer nearly empty for other senders, unless they fill it. Confined to the worker's process.
 */
public final class MovePace {
  private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();
  private static final int POLLS_PER_DOUBLING = 250;

  private double fillMax = 1.0 / 8;

  /**
   * Blocks until the link has room or is lost.
   *
   * @param attempt sends unless more than the given share of the buffer is used
   */
  SendResult send(DoubleFunction<SendResult> attempt) {
    for (int polls = 1; ; polls++) {
      SendResult result = attempt.apply(fillMax);
      if (!(result instanceof SendResult.Overloaded) || Thread.currentThread().isInterrupted()) {
        return result;
      }
      if (polls % POLLS_PER_DOUBLING == 0) {
        fillMax = Math.min(1, 2 * fillMax);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
