package io.roster.net.membership;

/** The inclusive range of link protocol versions that a node supports. */
public record ProtocolVersions(int oldest, int newest) {

  public static final int MAX = 65_535;

  /** The default for a node that publishes no range. */
  public static final ProtocolVersions FIRST = new ProtocolVersions(1, 1);

  public ProtocolVersions {
    if (oldest < 1 || newest < oldest || newest > MAX) {
      throw new IllegalArgumentException(
          "expected protocol versions from 1 to %d, the oldest first, got: %d to %d"
              .formatted(MAX, oldest, newest));
    }
  }

  /** Whether the ranges overlap. */
  public boolean overlaps(ProtocolVersions other) {
    return oldest <= other.newest && other.oldest <= newest;
  }

  @Override
  public String toString() {
    return oldest == newest ? String.valueOf(oldest) : oldest + " to " + newest;
  }
}
