package io.roster.demo;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Prints the steps with their times, and in a terminal the current rate below. Thread-safe. */
final class Progress implements AutoCloseable {

  private static final String CLEAR_LINE = "\r\u001b[K";
  private static final int REDRAWS_PER_SECOND = 2;

  private final PrintWriter out;
  private final boolean isTerminal;
  private final long beganNanos = System.nanoTime();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private long shown;

  Progress(PrintWriter out, boolean isTerminal) {
    this.out = out;
    this.isTerminal = isTerminal;
  }

  synchronized void step(String text) {
    print(String.format(Locale.ROOT, "%5.1f s  %s%n", seconds(), text));
  }

  /** Prints a result of the latest step. */
  synchronized void detail(String text) {
    print("         " + text + System.lineSeparator());
  }

  double seconds() {
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  void follow(LongSupplier posts) {
    if (isTerminal) {
      long millis = 1000 / REDRAWS_PER_SECOND;
      var _ = timer.scheduleAtFixedRate(() -> draw(posts), millis, millis, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void draw(LongSupplier posts) {
    long now = posts.getAsLong();
    long rate = (now - shown) * REDRAWS_PER_SECOND;
    shown = now;
    print(String.format(Locale.ROOT, "         %,d posts, %,d a second ", now, rate));
  }

  private void print(String text) {
    out.print(isTerminal ? CLEAR_LINE + text : text);
    out.flush();
  }

  @Override
  public void close() {
    timer.close();
    print("");
  }
}
