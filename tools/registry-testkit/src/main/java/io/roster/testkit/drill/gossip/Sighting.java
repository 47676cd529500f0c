package io.roster.testkit.drill.gossip;

/**
 * A node's report about another node. {@code atNanos} uses the clock that all processes of a Linux
 * machine share.
 */
record Sighting(int observer, int subject, Kind kind, long atNanos) {

  enum Kind {
    UP,
    DOWN,
    SUSPECTED,
    REFUTED,
    /** The observer's own gossip thread did not run for at least half a probe interval. */
    STALLED
  }
}
