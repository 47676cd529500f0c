package io.roster.net.transport.internal.netty;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of a connection's input while another thread finishes one of its frames. The
 * connection reads nothing meanwhile, so it holds only what had already arrived. Confined to the
 * event loop, except for {@link #isHolding}.
 */
final class HeldFrames {
  /** The connection whose frame this thread is delivering. */
  private static final ThreadLocal<@Nullable HeldFrames> CURRENT = new ThreadLocal<>();

  private final Channel channel;
  private final Queue<Runnable> held = new ArrayDeque<>();
  private volatile boolean isHolding;

  HeldFrames(Channel channel) {
    this.channel = channel;
  }

  /** Holds the connection whose frame is being delivered until {@code work} has run on threads. */
  static void finishOn(Executor threads, Runnable work) {
    HeldFrames frames = CURRENT.get();
    if (frames == null) {
      work.run();
      return;
    }
    var done = CompletableFuture.runAsync(work, threads);
    frames.isHolding = true;
    frames.channel.config().setAutoRead(false);
    var unused = done.whenCompleteAsync((none, e) -> frames.resume(), frames.channel.eventLoop());
  }

  boolean isHolding() {
    return isHolding;
  }

  /** Runs {@code step} after all earlier ones and their work. */
  void inOrder(Runnable step) {
    if (isHolding) {
      held.add(step);
      return;
    }
    CURRENT.set(this);
    try {
      step.run();
    } finally {
      CURRENT.set(null);
    }
  }

  private void resume() {
    isHolding = false;
    while (!isHolding && !held.isEmpty()) {
      inOrder(held.remove());
    }
    channel.config().setAutoRead(!isHolding);
  }
}
