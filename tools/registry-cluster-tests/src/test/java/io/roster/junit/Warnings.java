package io.roster.junit;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.roster.net.internal.ListenerQueue;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;

/** Collects what the nodes log. */
final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final List<Logger> logs =
      List.of(
          (Logger) LoggerFactory.getLogger("io.roster.node"),
          (Logger) LoggerFactory.getLogger(ListenerQueue.class));
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  Warnings() {
    start();
    logs.forEach(log -> log.addAppender(this));
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(event.getFormattedMessage());
  }

  List<String> containing(String text) {
    return lines.stream().filter(line -> line.contains(text)).toList();
  }

  @Override
  public void close() {
    logs.forEach(log -> log.detachAppender(this));
  }
}
