package io.roster.bench;

/** The unit of a result, and whether a higher value is better. */
public enum Unit {
  PER_SECOND("1/s", true),
  MICROSECONDS("µs", false),
  MILLISECONDS("ms", false),
  SECONDS("s", false),
  BYTES("B", false),
  TIMES("×", false),
  WAKE_UPS("wake-ups/s", false),
  PERCENT_OF_A_CORE("% of a core", false);

  private final String symbol;
  private final boolean moreIsBetter;

  Unit(String symbol, boolean moreIsBetter) {
    this.symbol = symbol;
    this.moreIsBetter = moreIsBetter;
  }

  public String symbol() {
    return symbol;
  }

  /** The factor by which {@code ours} is better than {@code theirs}. */
  public double ratio(double ours, double theirs) {
    return moreIsBetter ? ours / theirs : theirs / ours;
  }
}
