package io.roster.testkit.bank;

/** A payment at each tick of a durable timer. Ticks are numbered from one. */
public record StandingOrder(int payee, long firstMillis, long periodMillis) {

  /** The number of the last tick that is due at this time; zero before the first. */
  public long ticksDue(long millis) {
    return Math.max(0, Math.floorDiv(millis - firstMillis, periodMillis) + 1);
  }
}
