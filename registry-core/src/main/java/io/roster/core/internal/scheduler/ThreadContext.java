package io.roster.core.internal.scheduler;

import io.roster.core.internal.jdk.Jdk;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Records which process a thread is running. Bound once per thread and written only by that thread.
 * From Java 25 on, threads that a process forks inherit it.
 */
public class ThreadContext {

  /** The context outside processes. Never modified. */
  private static final ThreadContext NONE = new ThreadContext();

  private static final Jdk.Scoped<ThreadContext> CURRENT = Jdk.CURRENT.scoped(NONE);

  private @Nullable Thread thread;
  private @Nullable Schedulable process;
  private boolean hasWoken;

  ThreadContext() {}

  public static @Nullable Schedulable currentProcess() {
    return CURRENT.get().process;
  }

  public static void runOutsideProcess(Runnable code) {
    ThreadContext context = CURRENT.get();
    if (!Thread.currentThread().equals(context.thread)) {
      CURRENT.runWith(NONE, code);
      return;
    }
    // Cheaper than a new binding.
    Schedulable previous = context.process;
    context.process = null;
    try {
      code.run();
    } finally {
      context.process = previous;
    }
  }

  /** Unparks {@code other} and records it for {@link #hasWoken}. */
  public static void unpark(Thread other) {
    // Only a thread on the JDK's scheduler spins, and needs to know.
    if (!Dispatcher.ON_CARRIERS) {
      ThreadContext context = CURRENT.get();
      if (Thread.currentThread().equals(context.thread)) {
        context.hasWoken = true;
      }
    }
    LockSupport.unpark(other);
  }

  /** Whether the current work has woken a thread, which then probably waits for this carrier. */
  public final boolean hasWoken() {
    return hasWoken;
  }

  public final void setProcess(@Nullable Schedulable process) {
    this.process = process;
  }

  final void bindWhile(Runnable code) {
    thread = Thread.currentThread();
    CURRENT.runWith(this, code);
  }

  final void beginWork() {
    hasWoken = false;
  }

  final @Nullable Thread thread() {
    return thread;
  }
}
