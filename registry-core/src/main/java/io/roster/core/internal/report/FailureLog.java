package io.roster.core.internal.report;

import io.roster.core.internal.log.Loggers;
import io.roster.core.process.Report;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs failures that can repeat. The first of a kind has its stack, the next few have one line
 * each, and the rest are counted in one line for each interval. Thread-safe.
 *
 * <p>Exceptions are alike if they and their causes have the same classes and stacks. Their messages
 * do not count, because those often contain an id.
 */
public final class FailureLog {
  static final int KINDS_MAX = 1_000;
  static final int LINES_MAX = 5;
  static final Duration INTERVAL = Duration.ofSeconds(10);

  /** The stack is logged again after this time, because logs are rotated. */
  static final Duration STACK_INTERVAL = Duration.ofHours(1);

  private static final Logger REPORTS = Loggers.of("io.roster.reports");
  private static final int CAUSES_MAX = 10;
  private static final int TEXT_MAX = 500;

  private record Kind(Logger logger, Level level, String name, long stacks) {}

  private static final class Repeats {
    long stackDueNanos;
    int lines;
    long unlogged;
    String example = "";
  }

  private final Ticker ticker;
  private final Timers timers;

  // Guarded by this. The kind that was seen last is at the end.
  private final SequencedMap<Kind, Repeats> kinds = new LinkedHashMap<>();
  private boolean hasTimer;

  public FailureLog(Ticker ticker, Timers timers) {
    this.ticker = ticker;
    this.timers = timers;
  }

  /** {@code kind} is the same for failures that are alike, so it contains no id. */
  public void warn(Logger logger, String kind, String text, @Nullable Throwable thrown) {
    log(new Kind(logger, Level.WARN, kind, hashOf(thrown)), text, thrown);
  }

  /** The default reporter. */
  public void report(Report report) {
    if (report.severity() == Report.Severity.INFO) {
      REPORTS.info("{}", report);
      return;
    }
    Level level = report.severity() == Report.Severity.ERROR ? Level.ERROR : Level.WARN;
    Throwable thrown = level == Level.ERROR ? report.cause().orElse(null) : null;
    log(new Kind(REPORTS, level, report.getClass().getName(), hashOf(thrown)), report, thrown);
  }

  private void log(Kind kind, Object failure, @Nullable Throwable thrown) {
    // Users' code and appenders run outside the lock.
    count(kind, textOf(failure), thrown).forEach(Runnable::run);
  }

  /** SLF4J survives a {@code toString} that throws. */
  private static String textOf(Object failure) {
    return MessageFormatter.format("{}", failure).getMessage();
  }

  private synchronized List<Runnable> count(Kind kind, String text, @Nullable Throwable thrown) {
    var lines = new ArrayList<Runnable>();
    long now = ticker.nowNanos();
    Repeats known = kinds.remove(kind);
    Repeats repeats = known == null ? new Repeats() : known;
    kinds.put(kind, repeats);
    if (kinds.size() > KINDS_MAX) {
      var oldest = kinds.pollFirstEntry();
      summarize(oldest.getKey(), oldest.getValue(), lines);
    }
    if (known == null || now - repeats.stackDueNanos >= 0) {
      repeats.stackDueNanos = now + STACK_INTERVAL.toNanos();
      repeats.lines++;
      lines.add(line(kind, text, thrown));
    } else if (repeats.lines < LINES_MAX) {
      repeats.lines++;
      lines.add(line(kind, thrown == null ? text : text + " (the stack was logged before)", null));
    } else {
      repeats.unlogged++;
      repeats.example = text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "…" : text;
    }
    flushLater(lines);
    return lines;
  }

  /** Setting a timer can block, which under a monitor would pin the carrier on Java 21. */
  private void flushLater(List<Runnable> afterUnlock) {
    if (!hasTimer) {
      hasTimer = true;
      afterUnlock.addFirst(() -> timers.after(INTERVAL, this::flush));
    }
  }

  /** Logs the counts. */
  public void flush() {
    var lines = new ArrayList<Runnable>();
    synchronized (this) {
      hasTimer = false;
      kinds.forEach((kind, repeats) -> summarize(kind, repeats, lines));
      if (!lines.isEmpty()) {
        flushLater(lines);
      }
    }
    lines.forEach(Runnable::run);
  }

  private static void summarize(Kind kind, Repeats repeats, List<Runnable> lines) {
    if (repeats.unlogged == 0) {
      repeats.lines = 0;
    } else {
      lines.add(line(kind, repeats.unlogged + " more like this: " + repeats.example, null));
      repeats.unlogged = 0;
    }
  }

  private static Runnable line(Kind kind, String text, @Nullable Throwable thrown) {
    return () -> kind.logger.atLevel(kind.level).setCause(thrown).log("{}", text);
  }

  private static long hashOf(@Nullable Throwable thrown) {
    long hash = 0;
    Throwable cause = thrown;
    for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
      hash =
          31 * (31 * hash + cause.getClass().hashCode()) + Arrays.hashCode(cause.getStackTrace());
    }
    return hash;
  }
}
