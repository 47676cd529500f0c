package io.roster.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log lines of {@code roster node}. */
class LogFormatTest {

  private final LoggerContext context = new LoggerContext();

  @BeforeEach
  void configure() throws Exception {
    var configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(Main.class.getResource("logback.xml"));
  }

  @AfterEach
  void stop() {
    context.stop();
  }

  @Test
  void a_line_that_a_worker_writes_shows_the_name_of_the_worker() {
    assertThat(line(Map.of("worker", "lobby"))).endsWith("[server@a lobby] hello\n");
    assertThat(line(Map.of())).endsWith("[server@a] hello\n");
  }

  private String line(Map<String, String> properties) {
    Logger logger = context.getLogger("shop");
    var event = new LoggingEvent("", logger, Level.INFO, "hello", null, null);
    event.setThreadName("server@a");
    event.setMDCPropertyMap(properties);
    var appender =
        (ConsoleAppender<ILoggingEvent>)
            context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("STDERR");
    return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
  }
}
