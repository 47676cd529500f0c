package io.roster.core.internal.pace;

import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Decides whether an event that can repeat is logged. Thread-safe and non-blocking. */
public final class LogLimit {
  static final int KINDS_MAX = 100;

  private final Ticker ticker;
  private final long intervalNanos;
  private final Map<String, Long> lastNanos = new ConcurrentHashMap<>();

  public LogLimit(Ticker ticker, Duration interval) {
    this.ticker = ticker;
    intervalNanos = interval.toNanos();
  }

  public static LogLimit everySeconds(int seconds) {
    return new LogLimit(Ticker.SYSTEM, Duration.ofSeconds(seconds));
  }

  /** True at most once in an interval. */
  public boolean allows() {
    return allows("");
  }

  /** True at most once in an interval for each {@code kind}, which must be a constant. */
  public boolean allows(String kind) {
    long now = ticker.nowNanos();
    Long last = lastNanos.get(kind);
    return last == null
        ? lastNanos.putIfAbsent(kind, now) == null
        : now - last >= intervalNanos && lastNanos.replace(kind, last, now);
  }

  /** True if {@code kind} has not occurred for an interval. Remembers the latest 100 kinds. */
  public boolean startsSeries(String kind) {
    long now = ticker.nowNanos();
    Long last = lastNanos.put(kind, now);
    while (lastNanos.size() > KINDS_MAX) {
      lastNanos.remove(
          Collections.min(lastNanos.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
    return last == null || now - last >= intervalNanos;
  }
}
