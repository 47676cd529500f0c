package io.roster.node.names.internal.conflict;

/** Tells why the epoch of a claim has risen. */
public final class Epochs {

  /** As in {@code Claim.first}. */
  private static final long PER_MILLI = 1_000;

  private Epochs() {}

  /** Failovers raise an epoch in small steps, while another grant starts at a later millisecond. */
  public static boolean hasPassedAnotherGrant(long before, long now) {
    return now / PER_MILLI > before / PER_MILLI;
  }
}
