package io.roster.core.internal.carrier;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The context class loader that an application's code must see.
 *
 * <p>A new thread inherits the loader of its creator, which is arbitrary for a lazily started
 * thread. So the threads of a node or client get the loader explicitly. Threads that all nodes of a
 * JVM share only borrow it, so that they do not retain it after the node has closed.
 */
public record ContextLoader(@Nullable ClassLoader loader) {

  /** Restores the previous loader. Close it on the thread that opened it. */
  public record Scope(ContextLoader previous) implements AutoCloseable {
    @Override
    public void close() {
      previous.install();
    }
  }

  /** The loader of the current thread. */
  public static ContextLoader current() {
    return new ContextLoader(Thread.currentThread().getContextClassLoader());
  }

  /** Sets the loader of the current thread. */
  @SuppressWarnings("ReferenceEquality") // saves a volatile write
  public void install() {
    Thread thread = Thread.currentThread();
    if (thread.getContextClassLoader() != loader) {
      thread.setContextClassLoader(loader);
    }
  }

  /** Sets the loader of the current thread until the result is closed. */
  public Scope enter() {
    var scope = new Scope(current());
    install();
    return scope;
  }

  /** Gives this loader to the threads of {@code factory}. */
  public ThreadFactory threads(ThreadFactory factory) {
    return task -> {
      Thread thread = factory.newThread(task);
      thread.setContextClassLoader(loader);
      return thread;
    };
  }
}
