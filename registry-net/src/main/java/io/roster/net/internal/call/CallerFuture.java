package io.roster.net.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future for application code. Its dependent stages may block, so it completes on a new virtual
 * thread, with the context class loader of the thread that created it. Thread-safe.
 */
public final class CallerFuture<T> {
  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("roster-reply").inheritInheritableThreadLocals(false).factory();

  private final CompletableFuture<T> future = new CompletableFuture<>();
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  /** Returns the future. {@code cancel} runs if the application cancels it or times it out. */
  public CompletableFuture<T> cancelling(Runnable cancel) {
    var unused =
        future.whenComplete(
            (value, error) -> {
              if (error != null) {
                cancel.run();
              }
            });
    return future;
  }

  /** Does not wait. {@code result} runs on the new thread. */
  public void complete(Supplier<T> result) {
    if (!future.isDone()) {
      var unused = future.completeAsync(result, this::start);
    }
  }

  private void start(Runnable completion) {
    Thread thread = THREADS.newThread(completion);
    thread.setContextClassLoader(loader);
    thread.start();
  }
}
