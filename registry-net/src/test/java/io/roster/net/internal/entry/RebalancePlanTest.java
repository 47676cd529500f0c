package io.roster.net.internal.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebalancePlanTest {
  private final SplittableRandom random = new SplittableRandom(1);

  /** All nodes plan with the same counts, and every client takes its offer. */
  private int[] round(int[] counts) {
    int[] after = counts.clone();
    for (int from = 0; from < counts.length; from++) {
      var peers = new LinkedHashMap<NodeId, Integer>();
      for (int peer = 0; peer < counts.length; peer++) {
        if (peer != from) {
          peers.put(new NodeId(new NodeName("n" + peer), peer + 1), counts[peer]);
        }
      }
      for (NodeId to : RebalancePlan.targets(counts[from], peers, random.nextDouble())) {
        after[from]--;
        after[(int) to.incarnation() - 1]++;
      }
    }
    return after;
  }

  private static int[] counts(String text) {
    return Arrays.stream(text.split(" ")).mapToInt(Integer::parseInt).toArray();
  }

  @ParameterizedTest
  @CsvSource({
    "62 28 0, 30 30 30",
    "45 45 0, 30 30 30",
    "35 30 25, 35 30 25",
    "2 0 0, 2 0 0",
    "90, 90",
    "22 22 22 22 22 22 22 22 22 22 0, 20 20 20 20 20 20 20 20 20 20 20",
    "4000 0, 3744 256"
  })
  void crowded_nodes_give_away_their_excess(String before, String after) {
    assertThat(round(counts(before))).isEqualTo(counts(after));
  }

  @Test
  void many_nodes_with_a_small_excess_do_not_all_choose_the_same_peer() {
    int[] counts = IntStream.range(0, 100).map(it -> it < 50 ? 4 : 0).toArray();

    assertThat(IntStream.of(round(counts)).max().orElseThrow()).isLessThan(10);
  }

  @Test
  void any_spread_comes_to_rest_within_five_rounds_and_below_one_and_a_half_times_the_mean() {
    for (int i = 0; i < 2_000; i++) {
      int[] counts = new int[random.nextInt(2, 20)];
      Arrays.setAll(counts, _ -> random.nextBoolean() ? random.nextInt(200) : 0);
      double mean = IntStream.of(counts).average().orElseThrow();

      for (int round = 0; round < 5; round++) {
        counts = round(counts);
      }

      assertThat(round(counts)).isEqualTo(counts);
      assertThat(IntStream.of(counts)).allMatch(it -> it <= Math.max(1.5 * mean, mean + 2));
    }
  }
}
