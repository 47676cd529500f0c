package io.roster.core.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class FailureLogTest {
  private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
  private final Logger logger =
      new EventRecordingLogger(new SubstituteLogger("test", lines, false), lines);
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final AtomicLong nanos = new AtomicLong();
  private final FailureLog log =
      new FailureLog(
          nanos::get,
          (_, action) -> {
            timers.add(action);
            return () -> false;
          });

  @Test
  void a_repeated_failure_has_one_stack_and_is_then_counted() {
    for (int i = 0; i < 100; i++) {
      log.warn(logger, "", "id " + i, new IllegalStateException("id " + i));
    }
    timers.remove().run();

    assertThat(stacks()).isOne();
    assertThat(texts()).hasSize(FailureLog.LINES_MAX + 1).endsWith("95 more like this: id 99");
  }

  @Test
  void another_place_or_cause_has_its_own_stack() {
    for (var cause : List.of(new IOException(), new TimeoutException())) {
      log.warn(logger, "", "", new IllegalStateException(cause));
      log.warn(logger, "", "", new IllegalStateException(cause));
    }

    assertThat(stacks()).isEqualTo(4);
  }

  @Test
  void lines_return_after_a_quiet_interval_and_the_stack_after_an_hour() {
    var thrown = new IllegalStateException();
    IntStream.range(0, 10).forEach(_ -> log.warn(logger, "", "early", thrown));
    timers.remove().run();
    timers.remove().run();
    assertThat(timers).isEmpty();

    log.warn(logger, "", "late", thrown);
    assertThat(texts()).endsWith("late (the stack was logged before)");

    nanos.set(FailureLog.STACK_INTERVAL.toNanos());
    log.warn(logger, "", "later", thrown);
    assertThat(stacks()).isEqualTo(2);
  }

  @Test
  void the_oldest_kind_is_forgotten_but_not_its_count() {
    IntStream.range(0, 7).forEach(_ -> log.warn(logger, "old", "old", null));
    IntStream.range(0, FailureLog.KINDS_MAX).forEach(i -> log.warn(logger, "k" + i, "new", null));

    assertThat(texts()).endsWith("2 more like this: old", "new");
  }

  private long stacks() {
    return lines.stream().filter(line -> line.getThrowable() != null).count();
  }

  private List<String> texts() {
    return lines.stream()
        .map(line -> MessageFormatter.basicArrayFormat(line.getMessage(), line.getArgumentArray()))
        .toList();
  }
}
