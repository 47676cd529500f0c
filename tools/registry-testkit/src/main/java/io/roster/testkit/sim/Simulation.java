package io.roster.testkit.sim;

import com.google.common.base.Ascii;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A virtual clock, an event queue and a seeded random generator, on one thread. Checks all
 * invariants after every event, and reports a failure with the seed and the end of the trace.
 */
public final class Simulation {
  private static final int TRACE_LINES = 200;
  private static final int LINE_CHARS_MAX = 240;

  private final long seed;
  private final boolean isTraced;
  private final RandomGenerator random;
  private final EventQueue queue = new EventQueue();

  /**
   * Most events are for the present. They skip the heap, whose events for now were added earlier.
   */
  private final Queue<Runnable> present = new ArrayDeque<>();

  private final List<Invariant> invariants = new ArrayList<>();
  private final Queue<Note> trace = new ArrayDeque<>();
  private long nowNanos;

  private record Invariant(String label, Runnable check) {}

  private record Note(long atNanos, String line) {}

  /** Contains the seed and the trace already. */
  private static final class SimFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    SimFailure(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  public Simulation(long seed) {
    this(seed, true);
  }

  /** Unless {@code isTraced}, {@link #note(Supplier)} does nothing, which is faster. */
  public Simulation(long seed, boolean isTraced) {
    this.seed = seed;
    this.isTraced = isTraced;
    this.random = generator(seed);
  }

  static RandomGenerator generator(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  public long seed() {
    return seed;
  }

  public RandomGenerator random() {
    return random;
  }

  /** A separate generator, so that the draws of one component do not shift those of another. */
  public RandomGenerator fork() {
    return generator(random.nextLong());
  }

  public long nowNanos() {
    return nowNanos;
  }

  public Duration now() {
    return Duration.ofNanos(nowNanos);
  }

  /** Schedules an event. Events with the same time run in the order of scheduling. */
  public void after(Duration delay, Runnable action) {
    at(nowNanos + delay.toNanos(), action);
  }

  /** Schedules an event. A time in the past means now. */
  public void at(long atNanos, Runnable action) {
    if (atNanos <= nowNanos) {
      present.add(action);
    } else {
      queue.add(atNanos, action);
    }
  }

  /** Runs {@code check} after every event. It must throw if the invariant is violated. */
  public void invariant(String name, Runnable check) {
    invariants.add(new Invariant("invariant \"" + name + "\"", check));
  }

  /** Adds a line to the trace. */
  public void note(String line) {
    if (trace.size() == TRACE_LINES) {
      trace.remove();
    }
    trace.add(new Note(nowNanos, line));
  }

  /** Adds a line that is expensive to build. */
  public void note(Supplier<String> line) {
    if (isTraced) {
      note(line.get());
    }
  }

  public String trace() {
    return trace.stream()
        .map(note -> "%12.6f  %s%n".formatted(note.atNanos() / 1e9, shorten(note.line())))
        .collect(Collectors.joining());
  }

  /**
   * Leaves out the labels of terms and versions, half of each lease's key, and a long line's end.
   */
  private static String shorten(String line) {
    String terse =
        line.replaceAll(
            "((term|version)=)?Lease(Term|Version|Key)|number=|process=|, low=-?\\d+", "");
    return Ascii.truncate(terse, LINE_CHARS_MAX, "...");
  }

  public void runFor(Duration time) {
    long until = nowNanos + time.toNanos();
    while (nextAtNanos() <= until) {
      runNext();
    }
    nowNanos = until;
  }

  /** Runs until the condition holds and returns the elapsed time. Fails after {@code limit}. */
  public Duration runUntil(String goal, Duration limit, BooleanSupplier reached) {
    long from = nowNanos;
    if (!reaches(limit, reached)) {
      throw failure("still not %s after %s".formatted(goal, limit), null);
    }
    return Duration.ofNanos(nowNanos - from);
  }

  /** Runs until the condition holds. Returns false after {@code limit}. */
  public boolean reaches(Duration limit, BooleanSupplier reached) {
    long until = nowNanos + limit.toNanos();
    while (!reached.getAsBoolean()) {
      if (nextAtNanos() > until) {
        return false;
      }
      runNext();
    }
    return true;
  }

  /** Creates an error that contains the seed and the trace. */
  public AssertionError failure(String what, @Nullable Throwable cause) {
    return new SimFailure(
        "seed %d, at %.3f s: %s%n%s".formatted(seed, nowNanos / 1e9, what, trace()), cause);
  }

  AssertionError explain(String label, Throwable thrown) {
    return thrown instanceof SimFailure failure ? failure : failure(label + ": " + thrown, thrown);
  }

  private long nextAtNanos() {
    return present.isEmpty() ? queue.nextAtNanos() : nowNanos;
  }

  private void runNext() {
    nowNanos = nextAtNanos();
    run("an event failed", queue.nextAtNanos() == nowNanos ? queue.take() : present.remove());
    for (Invariant invariant : invariants) {
      run(invariant.label(), invariant.check());
    }
  }

  private void run(String label, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | AssertionError e) {
      throw explain(label, e);
    }
  }
}
