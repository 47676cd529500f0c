package io.roster.testkit.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Reports the exceptions that MicroRaft only logs. */
public final class LoggedFailures implements AfterEachCallback {
  static final Logger LIBRARY = (Logger) LoggerFactory.getLogger("io.microraft");
  private static final Logger OWN = (Logger) LoggerFactory.getLogger("io.roster.node.log");

  /** Lasts until the next call, or the end of the test. */
  public static void reportTo(Consumer<String> failures) {
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() instanceof ThrowableProxy proxy) {
              failures.accept(event.getFormattedMessage() + ": " + proxy.getThrowable());
            }
          }
        };
    appender.start();
    LIBRARY.detachAndStopAllAppenders();
    LIBRARY.addAppender(appender);
    LIBRARY.setAdditive(false);
    LIBRARY.setLevel(Level.ERROR);
    OWN.setLevel(Level.ERROR);
  }

  /** Collects the log's own warnings from now on. */
  static List<ILoggingEvent> warnings() {
    var appender = new ListAppender<ILoggingEvent>();
    appender.start();
    OWN.addAppender(appender);
    OWN.setLevel(Level.WARN);
    return appender.list;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    LIBRARY.detachAndStopAllAppenders();
    LIBRARY.setAdditive(true);
    OWN.detachAndStopAllAppenders();
    OWN.setLevel(null);
  }
}
