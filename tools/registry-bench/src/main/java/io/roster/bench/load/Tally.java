package io.roster.bench.load;

/**
 * Numbered counters, and the values that their replies have promised. Each counter has one caller
 * at a time.
 */
public final class Tally {

  private final String prefix;
  private final boolean isBrief;
  private final long[] promised;

  /** Calls since the last reply that may have run. */
  private final int[] unknown;

  /** Creates a tally of new counters. Brief ones are passivated after a second. */
  public Tally(String prefix, int size, boolean isBrief) {
    this.prefix = prefix;
    this.isBrief = isBrief;
    this.promised = new long[size];
    this.unknown = new int[size];
  }

  public int size() {
    return promised.length;
  }

  public boolean isBrief() {
    return isBrief;
  }

  public String id(int index) {
    return prefix + index;
  }

  /** Throws if the reply shows that an increment was lost or repeated. */
  public void replied(int index, long count) {
    long next = promised[index] + 1;
    if (count < next || count > next + unknown[index]) {
      throw new IllegalStateException(
          "counter %s: expected %d after %d calls with an unknown result, got: %d"
              .formatted(id(index), next, unknown[index], count));
    }
    promised[index] = count;
    unknown[index] = 0;
  }

  /** Records a failed call that may have incremented the counter. */
  public void mayHaveRun(int index) {
    unknown[index]++;
  }
}
