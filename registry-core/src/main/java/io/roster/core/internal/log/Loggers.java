package io.roster.core.internal.log;

import io.roster.core.internal.patience.PatientTests;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The source of all loggers in nodes and clients. They share one {@link LogQueue}. */
public final class Loggers {
  static final int BYTES_MAX = 4 << 20;

  private static final LogQueue QUEUE =
      new LogQueue(BYTES_MAX, Loggers::reportDropped, Loggers::beforeBackendStops);

  static final AtomicBoolean IS_DIRECT = new AtomicBoolean(PatientTests.logsDirectly());

  private Loggers() {}

  public static Logger of(Class<?> source) {
    return of(source.getName());
  }

  public static Logger of(String name) {
    return new QueuedLogger(LoggerFactory.getLogger(name), QUEUE, IS_DIRECT::get);
  }

  /**
   * Silences a library that bypasses the queue, and passes its errors that have an exception to
   * {@code target} while it {@code mayLog}. It does nothing if the application has set the
   * library's level. SLF4J cannot set a level, so other backends than Logback get a warning.
   */
  public static synchronized void keepOnlyExceptions(
      String library, Logger target, BooleanSupplier mayLog) {
    try {
      LibraryExceptions.divert(LoggerFactory.getLogger(library), target, mayLog);
    } catch (ReflectiveOperationException otherBackend) {
      target.warn("set the logger {} to ERROR, or a blocked log can stall this node", library);
    }
  }

  /** Waits for the lines so far, unless the log is blocked. */
  public static void flush() {
    QUEUE.flush();
  }

  public static long droppedLines() {
    return QUEUE.dropped();
  }

  private static Runnable beforeBackendStops(Runnable action) {
    Class<?> backend = LoggerFactory.getILoggerFactory().getClass();
    return backend.getName().startsWith("org.apache.logging.")
        ? Log4jShutdown.precedeWith(action, backend.getClassLoader())
        : () -> {};
  }

  private static void reportDropped(long lines) {
    LoggerFactory.getLogger(Loggers.class)
        .warn("dropped {} lines because the log was blocked or too slow", lines);
  }
}
