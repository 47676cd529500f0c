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
  private static final int REMINDER_SECONDS = 3;

  private final PrintWriter out;
  private final boolean isTerminal;
  private final long beganNanos = System.nanoTime();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private long shown;
  private double stepBegan;
  private String awaited = "";
  private boolean hasPrinted;

  Progress(PrintWriter out, boolean isTerminal) {
    this.out = out;
    this.isTerminal = isTerminal;
    var _ =
        timer.scheduleWithFixedDelay(
            this::remind, REMINDER_SECONDS, REMINDER_SECONDS, TimeUnit.SECONDS);
  }

  synchronized void step(String text) {
    stepBegan = seconds();
    line(String.format(Locale.ROOT, "%5.1f s  %s", stepBegan, text));
  }

  /** Prints a result of the latest step. */
  synchronized void detail(String text) {
    line("         " + text);
  }

  /** Until the next step or detail, a reminder names this whenever the output has been silent. */
  synchronized void waitFor(String what) {
    awaited = what;
  }

  synchronized void remind() {
    if (!hasPrinted && !awaited.isEmpty()) {
      print(String.format(Locale.ROOT, "%5.1f s  ... waiting for %s%n", seconds(), awaited));
      hasPrinted = true;
    } else {
      hasPrinted = false;
    }
  }

  private void line(String text) {
    print(text + System.lineSeparator());
    awaited = "";
    hasPrinted = true;
  }

  synchronized double secondsOfStep() {
    return seconds() - stepBegan;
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
