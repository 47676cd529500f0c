package io.roster.node.common.internal.meters;

import io.roster.core.identity.ProcessName;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the workers with the most events in a sliding window. It holds at most 512 of them.
 * Thread-safe; an event for a worker that is held costs one lookup and one increment.
 */
final class TopIds {

  /*
   * Sample and hold: an event admits its worker with some probability, and all later events of that
   * worker are counted. So a count is never too high, and a frequent worker is soon admitted. The
   * probability is one at the start of a slot and falls with the admissions, which spreads them
   * over a slot with any number of events. Each slot ends by dropping all but the highest counts
   * and rates.
   */

  static final int KEPT_MAX = 256;
  static final int ADMISSIONS_MAX = 256;
  private static final int KEPT_BY_COUNT = 64;
  private static final int CERTAIN_ADMISSIONS = 128;
  private static final int ADMISSIONS_PER_HALVING = 8;
  private static final int STEPS = 30;

  /** A worker, its events in the window, and the last error, which may be empty. */
  record Counted(ProcessName worker, long count, String error, long errorMillis) {}

  private record Cause(Supplier<String> text, long atMillis) {}

  private static final class Tally {
    final AtomicLong fresh = new AtomicLong();
    final AtomicReference<@Nullable Cause> cause = new AtomicReference<>();

    // Guarded by the TopIds.
    final long[] steps = new long[STEPS];
    long total;
    int ageSlots;
    String error = "";
    long errorMillis;

    double rate() {
      return (double) total / Math.max(1, ageSlots);
    }
  }

  private final int slotsPerStep;
  private final Map<ProcessName, Tally> held = new ConcurrentHashMap<>();
  private final AtomicInteger admissions = new AtomicInteger();

  // Guarded by this.
  private long slot;

  /** The window has 30 steps of so many slots. */
  TopIds(int slotsPerStep) {
    this.slotsPerStep = slotsPerStep;
  }

  void add(ProcessName worker) {
    Tally tally = hold(worker);
    if (tally != null) {
      tally.fresh.incrementAndGet();
    }
  }

  /** Only the last {@code error} of a slot is turned into text. */
  void add(ProcessName worker, Supplier<String> error) {
    Tally tally = hold(worker);
    if (tally != null) {
      tally.cause.set(new Cause(error, System.currentTimeMillis()));
      tally.fresh.incrementAndGet();
    }
  }

  private @Nullable Tally hold(ProcessName worker) {
    Tally known = held.get(worker);
    return known == null && admits() ? held.computeIfAbsent(worker, _ -> new Tally()) : known;
  }

  private boolean admits() {
    int before = admissions.get();
    int halvings = Math.max(0, before - CERTAIN_ADMISSIONS) / ADMISSIONS_PER_HALVING;
    return before < ADMISSIONS_MAX
        && ThreadLocalRandom.current().nextInt(1 << halvings) == 0
        && admissions.incrementAndGet() <= ADMISSIONS_MAX;
  }

  /** Moves the window, and makes the events of the slot visible to {@link #top}. */
  synchronized void endSlot() {
    int step = (int) (slot / slotsPerStep % STEPS);
    boolean isNewStep = slot % slotsPerStep == 0;
    slot++;
    for (Tally tally : held.values()) {
      tally.steps[step] = (isNewStep ? 0 : tally.steps[step]) + tally.fresh.getAndSet(0);
      tally.total = Arrays.stream(tally.steps).sum();
      tally.ageSlots = Math.min(tally.ageSlots + 1, STEPS * slotsPerStep);
      Cause cause = tally.cause.getAndSet(null);
      if (cause != null) {
        tally.error = cause.text.get();
        tally.errorMillis = cause.atMillis;
      }
    }
    // The first event of a new tally may be on its way.
    held.values().removeIf(tally -> tally.total == 0 && tally.ageSlots > 1);
    held.entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> -entry.getValue().total))
        .skip(KEPT_BY_COUNT)
        .sorted(Comparator.comparingDouble(entry -> -entry.getValue().rate()))
        .skip(KEPT_MAX - KEPT_BY_COUNT)
        .forEach(entry -> held.remove(entry.getKey()));
    admissions.set(0);
  }

  /** The highest counts first. */
  synchronized List<Counted> top(int limit) {
    return held.entrySet().stream()
        .map(entry -> counted(entry.getKey(), entry.getValue()))
        .filter(it -> it.count > 0)
        .sorted(
            Comparator.comparingLong(Counted::count)
                .thenComparingLong(Counted::errorMillis)
                .reversed())
        .limit(limit)
        .toList();
  }

  private static Counted counted(ProcessName worker, Tally tally) {
    return new Counted(worker, tally.total, tally.error, tally.errorMillis);
  }
}
