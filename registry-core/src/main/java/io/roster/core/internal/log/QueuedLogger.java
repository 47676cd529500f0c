package io.roster.core.internal.log;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.MDC;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Queues a line with its thread's name and MDC. Ignores markers. */
final class QueuedLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1;
  private static final int LINE_BYTES = 256;
  private static final int FRAME_BYTES = 80;

  private final transient Logger backend;
  private final transient LogQueue queue;
  private final transient BooleanSupplier isDirect;

  QueuedLogger(Logger backend, LogQueue queue, BooleanSupplier isDirect) {
    this.name = backend.getName();
    this.backend = backend;
    this.queue = queue;
    this.isDirect = isDirect;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    // SLF4J has not taken the exception from a single argument.
    Throwable cause = thrown == null ? MessageFormatter.getThrowableCandidate(arguments) : thrown;
    int count =
        arguments == null ? 0 : arguments.length - (thrown == null && cause != null ? 1 : 0);
    List<Object> values =
        arguments == null
            ? List.of()
            : Stream.of(arguments).limit(count).map(QueuedLogger::snapshot).toList();
    if (isDirect.getAsBoolean()) {
      write(level, pattern, values, cause);
      return;
    }
    Thread caller = Thread.currentThread();
    String thread = caller.getName().isEmpty() ? "virtual-" + caller.threadId() : caller.getName();
    Map<String, String> context = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    queue.add(
        LINE_BYTES + 2L * (pattern + values + context).length() + bytesOf(cause),
        () -> {
          Thread.currentThread().setName(thread);
          try {
            context.forEach(MDC::put);
            write(level, pattern, values, cause);
          } finally {
            MDC.clear();
          }
        });
  }

  /** An argument may change after the call. SLF4J survives a {@code toString} that throws. */
  private static Object snapshot(@Nullable Object value) {
    return value instanceof Integer || value instanceof Long
        ? value
        : MessageFormatter.basicArrayFormat("{}", new @Nullable Object[] {value});
  }

  private void write(Level level, String pattern, List<Object> values, @Nullable Throwable cause) {
    Object[] arguments = Stream.concat(values.stream(), Stream.ofNullable(cause)).toArray();
    switch (level) {
      case ERROR -> backend.error(pattern, arguments);
      case WARN -> backend.warn(pattern, arguments);
      case INFO -> backend.info(pattern, arguments);
      case DEBUG -> backend.debug(pattern, arguments);
      case TRACE -> backend.trace(pattern, arguments);
    }
  }

  private static long bytesOf(@Nullable Throwable thrown) {
    long bytes = 0;
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    var suppressed = new ArrayDeque<Throwable>();
    for (Throwable first = thrown; first != null; first = suppressed.poll()) {
      for (Throwable it = first; it != null && seen.add(it); it = it.getCause()) {
        bytes += 2L * it.toString().length() + (long) FRAME_BYTES * it.getStackTrace().length;
        Collections.addAll(suppressed, it.getSuppressed());
      }
    }
    return bytes;
  }

  @Override
  protected @Nullable String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  public boolean isTraceEnabled() {
    return backend.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return backend.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return backend.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return backend.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return backend.isErrorEnabled();
  }
}
