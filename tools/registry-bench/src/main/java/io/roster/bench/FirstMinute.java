package io.roster.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rounds of a warm-up that end within a minute, and at least the first of each workload.
 * Create it when new servers get their first load.
 */
public final class FirstMinute {
  private final Map<String, List<Double>> rounds = new HashMap<>();
  private final LongSupplier nanos;
  private final long begun;

  public FirstMinute() {
    this(System::nanoTime);
  }

  FirstMinute(LongSupplier nanos) {
    this.nanos = nanos;
    begun = nanos.getAsLong();
  }

  /** Repeats {@code round} for the whole warm-up, and then {@code count} times for the result. */
  public Rounds measure(Duration warmUp, int count, Callable<Double> round) throws Exception {
    while (isWithin(warmUp)) {
      add("", round.call());
    }
    return Rounds.repeat(count, round).withFirstMinute(of(""));
  }

  /** Call it when a round of the warm-up ends. */
  public void add(String workload, double figure) {
    if (isWithin(Duration.ofMinutes(1)) || !rounds.containsKey(workload)) {
      rounds.computeIfAbsent(workload, _ -> new ArrayList<>()).add(figure);
    }
  }

  /** Null if the workload had no warm-up. */
  public @Nullable Rounds of(String workload) {
    List<Double> figures = rounds.get(workload);
    return figures == null ? null : new Rounds(List.copyOf(figures));
  }

  private boolean isWithin(Duration time) {
    return nanos.getAsLong() - begun < time.toNanos();
  }
}
