package io.roster.core.process;

import java.util.concurrent.Callable;

/**
 * Connects messages to distributed traces. A context is a W3C {@code traceparent} string, or empty.
 * Thread-safe.
 */
public interface Tracing {

  /** Records nothing but propagates contexts. */
  Tracing NONE = new Tracing() {};

  /** The context of the calling thread. */
  default String current() {
    return "";
  }

  /** Starts a span for an outgoing message. Any thread may close it. */
  default Span sending(String name, String parent) {
    return () -> parent;
  }

  /** Starts a span for a handler. It is the calling thread's context until it is closed. */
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

  interface Span extends AutoCloseable {

    /** The context for child spans. */
    String traceparent();

    default void fail(String reason) {}

    @Override
    default void close() {}
  }
}
