package io.roster.node.fleet.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RingTest {

  private static final List<ProcessName> KEYS =
      IntStream.range(0, 20_000).mapToObj(i -> new ProcessName("scene-" + i)).toList();

  @ParameterizedTest(name = "{0} nodes and one more")
  @ValueSource(ints = {1, 2, 3, 4, 5, 8, 16, 32})
  void a_node_that_joins_takes_its_share_and_nothing_else_moves(int count) {
    List<NodeName> before = nodes(count);
    NodeName joining = new NodeName("joining");
    List<NodeName> after = new ArrayList<>(before);
    after.add(joining);

    Ring old = ring(before);
    Ring now = ring(after);

    List<ProcessName> moved =
        KEYS.stream().filter(key -> !now.owner(key).equals(old.owner(key))).toList();
    assertThat(moved).allMatch(key -> now.owner(key).equals(Optional.of(joining)));
    double share = (double) moved.size() / KEYS.size();
    double expected = 1.0 / (count + 1);
    assertThat(share).isCloseTo(expected, within(0.25 * expected));
  }

  @ParameterizedTest(name = "{0} nodes, one goes")
  @ValueSource(ints = {2, 3, 4, 5, 8, 16, 32})
  void a_node_that_leaves_gives_up_its_own_keys_and_no_others(int count) {
    List<NodeName> before = nodes(count);
    NodeName leaving = before.get(count / 2);

    Ring old = ring(before);
    Ring now = ring(before.stream().filter(m -> !m.equals(leaving)).toList());

    assertThat(KEYS)
        .allMatch(
            key ->
                old.owner(key).equals(Optional.of(leaving))
                    ? !now.owner(key).equals(old.owner(key))
                    : now.owner(key).equals(old.owner(key)));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 42, 4711})
  void the_order_in_which_members_become_known_changes_nothing(long seed) {
    List<NodeName> members = new ArrayList<>(nodes(9));
    Ring sorted = ring(members);

    Collections.shuffle(members, new Random(seed));
    Ring shuffled = ring(members);

    assertThat(owners(shuffled)).isEqualTo(owners(sorted));
  }

  @Test
  void placement_is_the_same_in_every_jvm() {
    Ring ring = ring(nodes(5));

    // Fixed values: a change would move the workers of every running cluster.
    assertThat(KEYS.subList(0, 8).stream().map(key -> ring.owner(key).orElseThrow().value()))
        .containsExactly(
            "node-1", "node-3", "node-3", "node-1", "node-2", "node-2", "node-2", "node-0");
  }

  @Test
  void twice_the_weight_takes_about_twice_the_keys() {
    Ring ring = new Ring(Map.of(new NodeName("small"), 1, new NodeName("big"), 2));

    long big =
        KEYS.stream().filter(key -> ring.owner(key).orElseThrow().value().equals("big")).count();

    assertThat((double) big / KEYS.size()).isCloseTo(2.0 / 3, within(0.07));
  }

  @Test
  void shares_of_equal_nodes_are_nearly_equal() {
    Map<NodeName, Long> shares =
        owners(ring(nodes(8))).values().stream()
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));

    assertThat(shares).hasSize(8);
    assertThat(shares.values()).allSatisfy(n -> assertThat(n).isBetween(1_875L, 3_125L));
  }

  @Test
  void a_member_without_weight_owns_nothing() {
    Ring ring = new Ring(Map.of(new NodeName("a"), 1, new NodeName("b"), 0));

    assertThat(owners(ring).values()).containsOnly(new NodeName("a"));
  }

  @Test
  void an_empty_ring_has_no_owner() {
    assertThat(ring(List.of()).owner(KEYS.getFirst())).isEmpty();
  }

  @Test
  void weights_are_capped_at_64() {
    var a = new NodeName("a");
    var b = new NodeName("b");

    assertThat(owners(new Ring(Map.of(a, 100, b, 8))))
        .isEqualTo(owners(new Ring(Map.of(a, 64, b, 8))));
  }

  private static Ring ring(List<NodeName> nodes) {
    var weights = new LinkedHashMap<NodeName, Integer>();
    nodes.forEach(node -> weights.put(node, 1));
    return new Ring(weights);
  }

  private static List<NodeName> nodes(int count) {
    return IntStream.range(0, count).mapToObj(i -> new NodeName("node-" + i)).toList();
  }

  private static Map<ProcessName, NodeName> owners(Ring ring) {
    return KEYS.stream()
        .collect(Collectors.toMap(Function.identity(), key -> ring.owner(key).orElseThrow()));
  }
}
