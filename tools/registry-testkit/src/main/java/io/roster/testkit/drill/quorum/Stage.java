package io.roster.testkit.drill.quorum;

import io.roster.testkit.contest.Observation;
import java.util.List;

/**
 * A part of the drill that has ended.
 *
 * @param reached when its goals were reached, or when the drill gave up
 * @param missed the goals that were not reached
 */
record Stage(Kind kind, long from, long reached, long to, List<String> missed) {

  enum Kind {
    WHOLE("before the cut"),
    CUT("after the cut"),
    HELD("while the cut was held"),
    FLAPPING("while the network flapped"),
    HEALED("after the heal"),
    END("at the end");

    private final String when;

    Kind(String when) {
      this.when = when;
    }

    @Override
    public String toString() {
      return when;
    }
  }

  boolean contains(Observation seen) {
    return from <= seen.from() && seen.to() <= to;
  }
}
