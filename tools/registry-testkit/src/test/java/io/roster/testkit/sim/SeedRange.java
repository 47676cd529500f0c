package io.roster.testkit.sim;

import java.util.stream.LongStream;

/**
 * The seeds of a test. {@code -Dsim.seed=42} runs one seed, {@code -Dsim.seeds=5000} sets their
 * number, and {@code -Dsim.first=5001} sets the first one.
 */
public final class SeedRange {

  private SeedRange() {}

  /** Returns {@code count} seeds unless a system property overrides it. */
  public static LongStream seeds(int count) {
    var one = Long.getLong("sim.seed");
    long first = Long.getLong("sim.first", 1);
    return one != null
        ? LongStream.of(one)
        : LongStream.range(first, first + Integer.getInteger("sim.seeds", count));
  }
}
