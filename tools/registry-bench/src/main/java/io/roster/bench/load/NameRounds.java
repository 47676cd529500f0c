package io.roster.bench.load;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** The rounds of registrations that Roster and bare Hazelcast both run, on the same names. */
public final class NameRounds {

  public static final int PROCESSES = 1_000;

  /** Rounds reuse their names, so that the tombstones of a long warm-up do not fill the store. */
  public static final int NAMES_MAX = 100_000;

  public static final String PREFIX = "round-";

  private static final int NAME_BYTES = 20;

  private NameRounds() {}

  /** A name of 20 bytes. */
  public static String name(String prefix, int index) {
    String digits = Integer.toString(index);
    return prefix + "0".repeat(NAME_BYTES - prefix.length() - digits.length()) + digits;
  }

  /** Applies {@code step} to one name after another, and returns its successes per second. */
  public static double single(Duration time, Predicate<String> step) {
    long begun = System.nanoTime();
    long end = begun + time.toNanos();
    int successes = 0;
    for (int i = 0; i == 0 || System.nanoTime() - end < 0; i++) {
      successes += step.test(name("single-", i % PROCESSES)) ? 1 : 0;
    }
    return successes / LoadCluster.secondsSince(begun);
  }

  /** A round of {@link #PROCESSES} callers. It ends early if the names run out. */
  public static final class Many {

    private final long begun = System.nanoTime();
    private final long end;
    private final LongAdder successes = new LongAdder();
    private final CountDownLatch running = new CountDownLatch(PROCESSES);

    public Many(Duration time) {
      end = begun + time.toNanos();
    }

    /** The part of one caller: applies {@code step} to each of its names in turn. */
    public void run(int caller, Predicate<String> step) {
      try {
        for (int i = caller;
            i == caller || (i < NAMES_MAX && System.nanoTime() - end < 0);
            i += PROCESSES) {
          if (step.test(name(PREFIX, i))) {
            successes.increment();
          }
        }
      } finally {
        running.countDown();
      }
    }

    /** Waits for all callers, and returns their successes per second. */
    public double awaitRate() throws InterruptedException {
      running.await();
      return successes.sum() / LoadCluster.secondsSince(begun);
    }
  }
}
