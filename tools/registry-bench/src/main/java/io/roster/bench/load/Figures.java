package io.roster.bench.load;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The arithmetic of the results. */
public final class Figures {

  private Figures() {}

  /** The smallest value that at least {@code percent} of the values do not exceed. */
  public static double percentile(double[] values, int percent) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    return sorted[Math.ceilDiv(sorted.length * percent, 100) - 1];
  }

  /** For each position, the largest value of any node. */
  public static double[] worst(List<double[]> nodes) {
    return IntStream.range(0, nodes.getFirst().length)
        .mapToDouble(i -> nodes.stream().mapToDouble(node -> node[i]).max().orElseThrow())
        .toArray();
  }

  /** The largest growth of any node. */
  public static double largestGrowth(double[] before, double[] after) {
    return IntStream.range(0, before.length)
        .mapToDouble(i -> after[i] - before[i])
        .max()
        .orElseThrow();
  }
}
