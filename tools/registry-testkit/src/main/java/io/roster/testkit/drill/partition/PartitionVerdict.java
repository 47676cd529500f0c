package io.roster.testkit.drill.partition;

import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/** The result of a partition drill. The command's help explains the components as JSON keys. */
public record PartitionVerdict(
    int nodes,
    int names,
    int conflicts,
    int losers,
    int losersTold,
    int one,
    int none,
    int many,
    int removedBack,
    boolean replicasEqual,
    OptionalLong detectMs,
    OptionalLong healMs,
    Map<String, Long> traffic,
    List<String> complaints) {

  public boolean isPass() {
    return complaints.isEmpty();
  }

  public String toJson() {
    var line =
        new JsonLine()
            .put("verdict", isPass() ? "pass" : "fail")
            .put("nodes", nodes)
            .put("names", names)
            .put("conflicts", conflicts)
            .put("losers", losers)
            .put("losersTold", losersTold)
            .put("one", one)
            .put("none", none)
            .put("many", many)
            .put("removedBack", removedBack)
            .put("replicasEqual", replicasEqual)
            .put("detectMs", detectMs)
            .put("healMs", healMs);
    traffic.forEach(line::put);
    return line.toString();
  }

  public String summary() {
    return String.format(
        Locale.ROOT,
        """
        %d of %d names have one owner, %d none, %d several; %d released names reappeared
        %d names contested, %d claims lost, %d of them were notified once
        cut detected by all: %s, replicas agreed after the heal: %s""",
        one,
        names,
        none,
        many,
        removedBack,
        conflicts,
        losers,
        losersTold,
        Numbers.millis(detectMs),
        Numbers.millis(healMs));
  }
}
