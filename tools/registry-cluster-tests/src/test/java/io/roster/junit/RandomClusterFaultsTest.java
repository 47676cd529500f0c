package io.roster.junit;

import static io.roster.junit.Baskets.add;
import static io.roster.junit.Baskets.items;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -Dcluster.seeds=N} runs more seeds. */
@RosterCluster(nodes = 4, modules = Basket.class)
class RandomClusterFaultsTest {

  private final List<String> history = new ArrayList<>();
  private final List<String> paused = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("cluster.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void every_call_after_a_fault_succeeds_and_no_item_is_lost(long seed, TestCluster cluster) {
    var random = new Random(seed);
    Map<String, Set<String>> added = new HashMap<>();
    try {
      for (int step = 0; step < 15; step++) {
        for (RosterNode node : cluster.nodes()) {
          String id = "id" + random.nextInt(8);
          String item = node.id().name() + "/" + step;
          history.add(item + " to " + id);
          add(node.worker(Basket.TYPE, id), item);
          added.computeIfAbsent(id, _ -> new HashSet<>()).add(item);
        }
        injectFault(cluster, random);
      }
      cluster.heal();
      paused.forEach(cluster::resume);
      added.forEach(
          (id, all) -> assertThat(items(cluster.worker(Basket.TYPE, id))).as(id).isEqualTo(all));
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + " failed after " + history, e);
    }
  }

  private void injectFault(TestCluster cluster, Random random) {
    RosterNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    String name = node.id().name().value();
    // The last node of a side would take the side's states with it.
    boolean hasPeers = !node.nodes().list().isEmpty();
    int fault = random.nextInt(hasPeers ? 8 : 4);
    switch (fault) {
      case 0 -> cluster.heal();
      case 1 -> cluster.addNode();
      case 2 -> cluster.advance(Duration.ofSeconds(random.nextInt(200)));
      case 3 -> {
        paused.forEach(cluster::resume);
        paused.clear();
      }
      case 4 -> cluster.split(name);
      case 5 -> cluster.kill(name);
      case 6 -> cluster.leave(name);
      default -> {
        cluster.pause(name);
        paused.add(name);
      }
    }
    history.add("fault " + fault + " at " + name + ": " + cluster);
  }
}
