package io.roster.core.process;

import java.util.concurrent.Callable;

/**
 * Connects messages to distributed traces. Contexts are W3C {@code traceparent} texts, empty for
 * none. Thread-safe.
 */
public interface Tracing {

  /** Records nothing, and passes on a context that it is given. */
  Tracing NONE = new Tracing() {};

  /** The context of the calling thread. */
  default String current() {
    return "";
  }

  /** Begins a span for a message that is sent. Any thread may close it. */
  default Span sending(String name, String parent) {
    return () -> parent;
  }

  /**
   * Begins a span for a message that is handled. It is the calling thread's context until it closes
   * it.
   */
  default Span handling(String name, String parent) {
    return () -> parent;
  }

  /** Runs the handler of {@code message} in a span. */
  default <T> T handle(Object message, String parent, Callable<T> handler) throws Exception {
    try (Span span = handling("handle " + message.getClass().getSimpleName(), parent)) {
      try {
        return handler.call();
      } catch (Exception e) {
        span.fail(e.toString());
        throw e;
      }
    }
  }

  /** A step of a trace. */
  interface Span extends AutoCloseable {

    /** The context for the steps that it causes. */
    String traceparent();

    /** Marks the step as failed. */
    default void fail(String reason) {}

    @Override
    default void close() {}
  }
}
