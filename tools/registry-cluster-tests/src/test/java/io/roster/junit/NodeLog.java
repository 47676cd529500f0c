package io.roster.junit;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the log lines of all nodes while it is open. */
final class NodeLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final Logger log = (Logger) LoggerFactory.getLogger("io.roster");
  private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();

  NodeLog() {
    start();
    log.addAppender(this);
  }

  List<String> linesWith(String text) {
    return events.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.contains(text))
        .toList();
  }

  List<String> warningsOf(Class<?> type) {
    return events.stream()
        .filter(it -> it.getLevel().equals(Level.WARN) && it.getLoggerName().equals(type.getName()))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @Override
  protected void append(ILoggingEvent event) {
    event.prepareForDeferredProcessing();
    events.add(event);
  }

  @Override
  public void close() {
    log.detachAppender(this);
  }
}
