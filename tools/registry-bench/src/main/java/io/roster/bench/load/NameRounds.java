package io.roster.bench.load;

import io.roster.bench.Harness;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** The rounds of registrations that Roster and its peers run, on the same names. */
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
    return successes / Harness.secondsSince(begun);
  }

  /** Registers a name for one of the {@link #PROCESSES} callers. */
  public interface Attempt {
    /** Returns false if the name is taken, and throws on any other failure. */
    boolean register(int caller, String name);
  }

  /** A round of {@link Many} on virtual threads. Throws if a registration fails. */
  public static double many(Duration time, Attempt attempt) throws InterruptedException {
    var round = new Many(time);
    Harness.runThreads(
        PROCESSES,
        caller -> round.run(caller, name -> require(attempt.register(caller, name), name)));
    return round.awaitRate();
  }

  /** Returns true, or throws. */
  public static boolean require(boolean succeeded, String name) {
    if (!succeeded) {
      throw new IllegalStateException("expected no other owner of " + name);
    }
    return true;
  }

  /**
   * Each caller tries one name, at the same time as a caller on every other node.
   *
   * @param start the number of the race and its {@link System#nanoTime}, which the JVMs of a
   *     machine share
   * @return 1 or 0 for each name that this node has won or lost, and then the seconds of the race
   */
  public static double[] race(String start, Attempt attempt) throws InterruptedException {
    String[] words = start.split(" ", -1);
    long begun = Long.parseLong(words[1]);
    var results = new double[PROCESSES + 1];
    Harness.runThreads(
        PROCESSES,
        caller -> {
          String name = name("race-" + words[0] + "-", caller);
          TimeUnit.NANOSECONDS.sleep(begun - System.nanoTime());
          results[caller] = attempt.register(caller, name) ? 1 : 0;
        });
    results[PROCESSES] = Harness.secondsSince(begun);
    return results;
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
      return successes.sum() / Harness.secondsSince(begun);
    }
  }
}
