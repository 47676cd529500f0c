package io.roster.testkit.drill.gossip;

import io.roster.testkit.drill.gossip.GossipChecker.RoundResult;
import io.roster.testkit.report.JsonLine;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The result of a gossip drill.
 *
 * @param startDeaths how often a node was declared dead while the JVMs started
 */
public record GossipVerdict(GossipDrillOptions options, int startDeaths, List<RoundResult> rounds) {

  public boolean isPass() {
    return complaints().isEmpty();
  }

  public List<String> complaints() {
    return Stream.iterate(0, i -> i < rounds.size(), i -> i + 1)
        .flatMap(
            i ->
                rounds.get(i).complaints().stream()
                    .map(complaint -> "round %d: %s".formatted(i + 1, complaint)))
        .toList();
  }

  /** Times are those of the slowest round unless the key says median. */
  public String toJson() {
    return new JsonLine()
        .put("verdict", isPass() ? "pass" : "fail")
        .put("fault", options.fault().toString())
        .put("nodes", options.nodes())
        .put("rounds", rounds.size())
        .put("holdMs", options.hold().toMillis())
        .put("detectFirstMs", worst(RoundResult::firstMs))
        .put("detectAllMedianMs", median(RoundResult::allMs))
        .put("detectAllMs", worst(RoundResult::allMs))
        .put("backMedianMs", median(RoundResult::backMs))
        .put("backMs", worst(RoundResult::backMs))
        .put("falseDeaths", rounds.stream().mapToInt(RoundResult::falseDeaths).sum())
        .put("accusations", rounds.stream().mapToInt(RoundResult::accusations).sum())
        .put("startDeaths", startDeaths)
        .put("complaints", complaints().size())
        .toString();
  }

  private OptionalLong worst(Function<RoundResult, OptionalLong> time) {
    var times = times(time);
    return times.length < rounds.size() || times.length == 0
        ? OptionalLong.empty()
        : OptionalLong.of(times[times.length - 1]);
  }

  private OptionalLong median(Function<RoundResult, OptionalLong> time) {
    var times = times(time);
    return times.length == 0 ? OptionalLong.empty() : OptionalLong.of(times[times.length / 2]);
  }

  private long[] times(Function<RoundResult, OptionalLong> time) {
    return rounds.stream().map(time).flatMapToLong(OptionalLong::stream).sorted().toArray();
  }
}
