package io.roster.testkit.drill.internal.app;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;

/**
 * The clock of the console and the report. It shows the local time of day, as the nodes' logs do.
 */
final class AppClock {
  private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  private final ZonedDateTime start = ZonedDateTime.now(ZoneId.systemDefault());
  private final Stopwatch watch = Stopwatch.createStarted();
  private Duration drift = Duration.ZERO;

  /** The time since the midnight before the start. It never decreases. */
  Duration now() {
    return watch.elapsed().plusNanos(start.toLocalTime().toNanoOfDay());
  }

  /** The time of this clock at which the system's clock showed {@code epochMs}. */
  Duration timeOf(long epochMs) {
    return Duration.ofNanos(start.toLocalTime().toNanoOfDay())
        .plus(Duration.between(start.toInstant(), Instant.ofEpochMilli(epochMs)))
        .plus(drift);
  }

  /** Follows a step of the system's clock, but not the jitter between two readings. */
  void adjust() {
    Duration step = now().minus(timeOf(System.currentTimeMillis()));
    if (step.abs().toSeconds() > 0) {
      drift = drift.plus(step);
    }
  }

  long startMs() {
    return start.toInstant().toEpochMilli();
  }

  static String text(Duration sinceMidnight) {
    return FORMAT.format(LocalTime.MIDNIGHT.plus(sinceMidnight));
  }

  static String text(Instant time) {
    return FORMAT.format(time.atZone(ZoneId.systemDefault()));
  }
}
