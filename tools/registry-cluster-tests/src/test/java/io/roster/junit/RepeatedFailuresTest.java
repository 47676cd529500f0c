package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RepeatedFailuresTest {
  private static final int WORKERS = 100;
  private static final Pattern COUNT = Pattern.compile("^(\\d+) more like this");

  private final Logger log = (Logger) LoggerFactory.getLogger("io.roster");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final Scripted scripted = new Scripted();

  @BeforeEach
  void divertLog() {
    lines.start();
    log.addAppender(lines);
    log.setAdditive(false);
  }

  @AfterEach
  void restoreLog() {
    log.setAdditive(true);
    log.detachAppender(lines);
  }

  @Test
  void workers_behind_a_failing_service_log_few_lines_that_count_every_failure() {
    var type = scripted.perId.withRetries(1, Duration.ofMillis(1));
    try (var cluster = TestCluster.start(1, type)) {
      for (int i = 0; i < WORKERS; i++) {
        var failed = new AtomicBoolean();
        var tick =
            scripted.tell(
                turn -> {
                  failed.set(true);
                  Scripted.fail(turn);
                });
        var worker = cluster.worker(type, "w" + i);
        worker
            .cast(
                scripted.tell(turn -> turn.worker().schedule("t", Duration.ZERO, tick)),
                Scripted.TIMEOUT)
            .orElseThrow();
        await().pollInterval(Duration.ofMillis(1)).atMost(Scripted.TIMEOUT).untilTrue(failed);
        scripted.write(worker, "follows the dead letter");
      }
    }

    for (String kind : List.of("Crashed[pid", "keeps a dead letter")) {
      var logged = containing(kind);
      assertThat(logged).hasSizeLessThan(WORKERS / 2);
      assertThat(logged).filteredOn(it -> it.getThrowableProxy() != null).hasSizeLessThan(10);
      assertThat(logged.stream().mapToInt(RepeatedFailuresTest::failuresIn).sum())
          .isEqualTo(WORKERS);
    }
  }

  private List<ILoggingEvent> containing(String text) {
    synchronized (lines) {
      return lines.list.stream().filter(it -> it.getFormattedMessage().contains(text)).toList();
    }
  }

  private static int failuresIn(ILoggingEvent line) {
    var count = COUNT.matcher(line.getFormattedMessage());
    return count.find() ? Integer.parseInt(count.group(1)) : 1;
  }
}
