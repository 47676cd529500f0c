package io.roster.testkit.drill.gossip;

import io.roster.testkit.drill.gossip.Sighting.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Checks one round. Every observer must report each unreachable node as down once and as up once,
 * in time, and must report no other node as down.
 */
public final class GossipChecker {

  /** Maximum time between the start of a stall and a suspicion that it explains. */
  private static final Duration SUSPECTED_WITHIN = Duration.ofMillis(1_500);

  // Time limits for up to ten nodes with the lan preset. A kill is detected sooner because the host
  // refuses connections.
  private static final Duration KILL_LIMIT = Duration.ofSeconds(1);
  private static final Duration MAJORITY_LIMIT = Duration.ofMillis(2_500);
  private static final Duration MINORITY_LIMIT = Duration.ofSeconds(4);
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(3);

  private final GossipDrillOptions options;

  private final Round round;
  private final List<String> complaints = new ArrayList<>();
  private final List<Detection> seen = new ArrayList<>();

  private GossipChecker(GossipDrillOptions options, Round round) {
    this.options = options;

    this.round = round;
  }

  /**
   * The detection times of one observer; empty if it missed a node.
   *
   * @param downMs from the start of the fault until it reported the last node as down
   * @param backMs from the end of the fault until it reported the last node as up
   */
  public record Detection(int observer, OptionalLong downMs, OptionalLong backMs) {}

  /**
   * The result of one round.
   *
   * @param firstMs the time of the first detection by any observer
   * @param falseDeaths how often a reachable node was declared dead since the previous round
   * @param accusations how often a reachable node was suspected
   */
  public record RoundResult(
      List<Detection> seen,
      OptionalLong firstMs,
      int falseDeaths,
      int accusations,
      List<String> complaints) {

    public OptionalLong allMs() {
      return last(seen.stream().map(Detection::downMs).toList());
    }

    public OptionalLong backMs() {
      return last(seen.stream().map(Detection::backMs).toList());
    }
  }

  static RoundResult check(GossipDrillOptions options, Round round) {
    return new GossipChecker(options, round).check();
  }

  private RoundResult check() {
    var larger = options.largerSide(round.number());
    var smaller = options.smallerSide(round.number());
    var limit = options.fault() == GossipFault.KILL ? KILL_LIMIT : MAJORITY_LIMIT;
    for (int observer = 1; observer <= options.nodes(); observer++) {
      boolean isLarger = larger.contains(observer);
      if (options.fault().causesDeath() && (isLarger || options.fault() == GossipFault.CUT)) {
        checkObserver(observer, isLarger ? smaller : larger, isLarger ? limit : MINORITY_LIMIT);
      }
    }
    int falseDeaths = count(Kind.DOWN, larger, smaller);
    int early =
        (int) round.before().stream().filter(sighting -> sighting.kind() == Kind.DOWN).count();
    int accusations = count(Kind.SUSPECTED, larger, smaller);
    if (falseDeaths > 0) {
      complaints.add("%d false deaths of reachable nodes".formatted(falseDeaths));
    }
    if (early > 0) {
      complaints.add("%d false deaths before the fault".formatted(early));
    }
    if (accusations > 0 && options.fault() == GossipFault.BUSY) {
      checkSuspicions(accusations);
    }
    if (!round.whole()) {
      complaints.add("at the end not every node sees all others alive");
    }
    return new RoundResult(seen, first(), falseDeaths + early, accusations, complaints);
  }

  /** Reports suspicions of a stalled node as a missed time limit, and all others as false. */
  private void checkSuspicions(int accusations) {
    long stalled =
        round.sightings().stream()
            .filter(sighting -> sighting.kind() == Kind.SUSPECTED && followsStall(sighting))
            .count();
    if (stalled > 0) {
      complaints.add(
          "%d suspicions of stalled nodes; a reply was expected within %d ms"
              .formatted(stalled, GossipNodeMain.STALL.toMillis()));
    }
    if (accusations > stalled) {
      complaints.add("%d suspicions of reachable nodes".formatted(accusations - stalled));
    }
  }

  private boolean followsStall(Sighting suspicion) {
    return Stream.concat(round.before().stream(), round.sightings().stream())
        .filter(one -> one.kind() == Kind.STALLED && one.subject() == suspicion.subject())
        .map(stall -> suspicion.atNanos() - stall.atNanos())
        .anyMatch(nanos -> nanos >= 0 && nanos < SUSPECTED_WITHIN.toNanos());
  }

  private void checkObserver(int observer, List<Integer> subjects, Duration bound) {
    var down = new ArrayList<OptionalLong>();
    var back = new ArrayList<OptionalLong>();
    for (int subject : subjects) {
      var downs = at(observer, subject, Kind.DOWN);
      var ups = at(observer, subject, Kind.UP);
      if (downs.size() != 1 || ups.size() != 1) {
        complaints.add(
            "n%d reported n%d down %d times and up %d times, expected once each"
                .formatted(observer, subject, downs.size(), ups.size()));
      }
      down.add(
          downs.isEmpty() ? OptionalLong.empty() : since(round.beginNanos(), downs.getFirst()));
      back.add(ups.isEmpty() ? OptionalLong.empty() : since(round.endNanos(), ups.getLast()));
    }
    var row = new Detection(observer, last(down), last(back));
    seen.add(row);
    checkLimit(observer, "detected the fault", row.downMs(), bound);
    checkLimit(observer, "detected the recovery", row.backMs(), RECOVERY_LIMIT);
  }

  private void checkLimit(int observer, String what, OptionalLong millis, Duration bound) {
    if (millis.isPresent() && millis.getAsLong() > bound.toMillis()) {
      complaints.add(
          "n%d %s after %d ms, expected within %d ms"
              .formatted(observer, what, millis.getAsLong(), bound.toMillis()));
    }
  }

  /*
   * Counts reports about reachable nodes. Ignores those of an isolated node, but not those of a
   * node that has resumed.
   */
  private int count(Kind kind, List<Integer> larger, List<Integer> smaller) {
    return (int)
        round.sightings().stream()
            .filter(sighting -> sighting.kind() == kind)
            .filter(
                sighting ->
                    bothIn(larger, sighting)
                        || (options.fault() == GossipFault.CUT && bothIn(smaller, sighting))
                        || isFromResumedNode(smaller, sighting))
            .count();
  }

  private boolean isFromResumedNode(List<Integer> stopped, Sighting sighting) {
    return options.fault() == GossipFault.STOP
        && stopped.contains(sighting.observer())
        && sighting.atNanos() >= round.endNanos();
  }

  private static boolean bothIn(List<Integer> side, Sighting sighting) {
    return side.contains(sighting.observer()) && side.contains(sighting.subject());
  }

  private OptionalLong first() {
    var smaller = options.smallerSide(round.number());
    return round.sightings().stream()
        .filter(sighting -> sighting.kind() == Kind.DOWN)
        .filter(
            sighting ->
                smaller.contains(sighting.subject()) != smaller.contains(sighting.observer()))
        .mapToLong(sighting -> millis(sighting.atNanos() - round.beginNanos()))
        .min();
  }

  private List<Long> at(int observer, int subject, Kind kind) {
    return round.sightings().stream()
        .filter(sighting -> sighting.observer() == observer && sighting.subject() == subject)
        .filter(sighting -> sighting.kind() == kind)
        .map(Sighting::atNanos)
        .toList();
  }

  private static OptionalLong since(long fromNanos, long atNanos) {
    // A restarted node may be seen before the drill reads its ready line.
    return OptionalLong.of(Math.max(0, millis(atNanos - fromNanos)));
  }

  private static long millis(long nanos) {
    return Math.round(nanos / 1e6);
  }

  private static OptionalLong last(List<OptionalLong> moments) {
    return moments.stream().anyMatch(OptionalLong::isEmpty)
        ? OptionalLong.empty()
        : moments.stream().mapToLong(OptionalLong::getAsLong).max();
  }
}
