package io.roster.bench.growth;

import io.roster.bench.ResultLines;
import io.roster.node.cli.Table;
import io.roster.testkit.report.JsonLine;
import java.util.List;

/** What a row has used at its two sizes in one mode. */
record GrowthResult(String work, GrowthRun.Mode mode, int size, Spent small, Spent large) {
  /** The large size is this multiple of the usual one. */
  static final int FACTOR = 10;

  static final int GROWTH_MAX = 15;

  double cpuGrowth() {
    return large.cpuMillis() / Math.max(small.cpuMillis(), 0.001);
  }

  double memoryGrowth() {
    return large.allocatedBytes() / Math.max(small.allocatedBytes(), 1);
  }

  double growth() {
    return Math.max(cpuGrowth(), memoryGrowth());
  }

  boolean isMet() {
    return growth() <= GROWTH_MAX;
  }

  static Table table(List<GrowthResult> results) {
    var table =
        new Table(
            "work", "mode", "size", "CPU ms", "at 10x", "growth", "MB", "at 10x", "growth", "met");
    for (GrowthResult it : results) {
      table.row(
          it.work,
          it.mode,
          it.size,
          ResultLines.text(it.small.cpuMillis()),
          ResultLines.text(it.large.cpuMillis()),
          ResultLines.text(it.cpuGrowth()),
          ResultLines.text(it.small.allocatedBytes() / 1e6),
          ResultLines.text(it.large.allocatedBytes() / 1e6),
          ResultLines.text(it.memoryGrowth()),
          it.isMet() ? "yes" : "no");
    }
    return table;
  }

  JsonLine json() {
    return new JsonLine()
        .put("work", work)
        .put("mode", mode.toString())
        .put("sizes", List.of(size, FACTOR * size))
        .put("cpuMillis", List.of(small.cpuMillis(), large.cpuMillis()))
        .put("cpuGrowth", cpuGrowth())
        .put(
            "allocatedBytes", List.of((long) small.allocatedBytes(), (long) large.allocatedBytes()))
        .put("memoryGrowth", memoryGrowth())
        .put("met", isMet());
  }
}
