package io.roster.node.hazelcast.port;

import com.hazelcast.logging.AbstractLogger;
import com.hazelcast.logging.LogEvent;
import io.roster.core.internal.log.Loggers;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Replaces Hazelcast's adapter for SLF4J, so that a blocked log stalls none of its threads. */
final class MemberLogger extends AbstractLogger {
  private final Logger log;

  MemberLogger(String name) {
    log = Loggers.of(name);
  }

  @Override
  public void log(Level level, String message) {
    log(level, message, null);
  }

  @Override
  public void log(Level level, String message, @Nullable Throwable thrown) {
    if (isLoggable(level)) {
      log.atLevel(convert(level)).setCause(thrown).log("{}", message);
    }
  }

  @Override
  @SuppressWarnings("removal") // the interface still requires it
  public void log(LogEvent event) {
    var line = event.getLogRecord();
    log(line.getLevel(), line.getMessage(), line.getThrown());
  }

  @Override
  public Level getLevel() {
    return Stream.of(Level.FINEST, Level.FINE, Level.INFO, Level.WARNING, Level.SEVERE)
        .filter(this::isLoggable)
        .findFirst()
        .orElse(Level.OFF);
  }

  @Override
  public boolean isLoggable(Level level) {
    return !level.equals(Level.OFF) && log.isEnabledForLevel(convert(level));
  }

  private static org.slf4j.event.Level convert(Level level) {
    return switch (level.getName()) {
      case "FINEST" -> org.slf4j.event.Level.TRACE;
      case "FINER", "FINE" -> org.slf4j.event.Level.DEBUG;
      case "WARNING" -> org.slf4j.event.Level.WARN;
      case "SEVERE" -> org.slf4j.event.Level.ERROR;
      default -> org.slf4j.event.Level.INFO;
    };
  }
}
