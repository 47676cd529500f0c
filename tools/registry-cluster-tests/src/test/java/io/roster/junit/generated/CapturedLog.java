package io.roster.junit.generated;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.roster.junit.generated.History.Began;
import io.roster.junit.generated.History.Logged;
import io.roster.junit.generated.Script.Event;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Diverts Roster's log into a history, because scripts fail on purpose. */
final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final Logger log = (Logger) LoggerFactory.getLogger("io.roster");
  private final History history;

  CapturedLog(History history) {
    this.history = history;
    start();
    log.addAppender(this);
    log.setAdditive(false);
  }

  @Override
  protected void append(ILoggingEvent event) {
    String line =
        event.getLevel()
            + " "
            + event.getFormattedMessage()
            + " "
            + ThrowableProxyUtil.asString(event.getThrowableProxy());
    history.add(at -> new Logged(at, line.strip()));
    if (event.getThrowableProxy() instanceof ThrowableProxy thrown
        && event.getLevel().equals(Level.ERROR)
        && !isKilling()) {
      history.expect(
          Stream.of(Interpreter.class, ScriptedWorker.class)
              .map(Class::getName)
              .anyMatch(line::contains),
          "only the script throws",
          thrown.getThrowable());
    }
  }

  /** A killed node shares the JVM, so its last threads run into its closed parts. */
  private boolean isKilling() {
    List<Began> rounds = history.all(Began.class);
    return !rounds.isEmpty() && rounds.getLast().event() == Event.KILL;
  }

  @Override
  public void close() {
    log.setAdditive(true);
    log.detachAppender(this);
  }
}
