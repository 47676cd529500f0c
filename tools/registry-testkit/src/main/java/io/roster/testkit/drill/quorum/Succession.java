package io.roster.testkit.drill.quorum;

import io.roster.testkit.contest.Observation.Ownership;
import io.roster.testkit.contest.Observation.Stall;
import io.roster.testkit.contest.Prize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** Two owners of one prize. {@code later} did not get it before {@code earlier}. */
record Succession(Ownership earlier, Ownership later) {

  /** A stall of this length is a pause. After it, the node has as long to stop its owners. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /**
   * Pairs each owner with the one before it, and with all earlier ones that had not ended.
   *
   * @param ownerships sorted by their start
   */
  static List<Succession> of(List<Ownership> ownerships) {
    var pairs = new ArrayList<Succession>();
    var recent = new HashMap<Prize, List<Ownership>>();
    for (var later : ownerships) {
      var before = recent.computeIfAbsent(later.prize(), _ -> new ArrayList<>());
      for (var earlier : before) {
        var pair = new Succession(earlier, later);
        if (pair.overlaps() || earlier.equals(before.getLast())) {
          pairs.add(pair);
        }
      }
      before.removeIf(earlier -> earlier.to() < later.from());
      before.add(later);
    }
    return pairs;
  }

  /** Negative if the owners overlap. */
  long gapNanos() {
    return later.from() - earlier.to();
  }

  boolean overlaps() {
    return gapNanos() < 0;
  }

  /**
   * Whether the earlier owner's node was paused when it should have stopped that owner, and did so
   * right afterwards. A quorum cannot prevent this overlap.
   */
  boolean isDueTo(Stall stall) {
    return stall.node() == earlier.node()
        && stall.to() - stall.from() >= PAUSE.toNanos()
        && stall.from() < later.from()
        && !earlier.isOpen()
        && earlier.to() <= stall.to() + PAUSE.toNanos();
  }

  boolean hasStaleToken() {
    return later.prize().kind() == Prize.Kind.LOCK && later.token() <= earlier.token();
  }
}
