package io.roster.node.fleet.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node {@code a} is up and runs rooms. All nodes are on the working side. */
final class PlacementTest {

  private static final Set<String> ROOM = Set.of("room");
  private static final NodeId A = new NodeId(new NodeName("a"), 1);
  private static final NodeId B = new NodeId(new NodeName("b"), 1);
  private static final NodeId C = new NodeId(new NodeName("c"), 1);

  private final Placement placement = new Placement(A, 1, Ring::new);

  @BeforeEach
  void startA() {
    setSide(Set.of(A, B, C));
    join(A, ROOM);
  }

  @Test
  void a_node_that_is_set_aside_gets_only_what_no_other_can_run() {
    join(B, ROOM);
    join(C, Set.of("lobby"));

    placement.onAside(Set.of(B.name(), C.name()));
    assertThat(places()).containsExactly(A);
    assertThat(placement.nodesOf("lobby")).containsExactly(C);

    placement.onAside(Set.of());
    assertThat(places()).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void the_flaps_of_a_node_that_is_set_aside_delay_no_move() {
    join(B, ROOM);
    placement.onAside(Set.of(B.name()));

    assertThat(placement.onDown(B)).isFalse();
    assertThat(placement.onUp(new Placement.Node(B, 1, false, true))).isFalse();
    assertThat(placement.hasSuspect()).isFalse();
  }

  @Test
  void shards_belong_on_nodes_that_are_up_and_know_their_type() {
    join(B, ROOM);
    join(C, Set.of("lobby"));
    assertThat(places()).containsExactlyInAnyOrder(A, B);

    placement.onDown(B);

    assertThat(places()).containsExactly(A);
    assertThat(placement.place("unknown", new ShardId("unknown", 0))).isEmpty();
  }

  @Test
  void no_shard_is_placed_on_a_node_that_leaves_or_has_no_weight() {
    join(B, ROOM);
    join(C, ROOM);

    placement.onUp(new Placement.Node(B, 1, true, false));
    placement.onUp(new Placement.Node(C, 0, false, false));

    assertThat(places()).containsExactly(A);
  }

  @Test
  void a_node_has_shards_only_while_it_is_on_the_working_side() {
    join(B, ROOM);

    setSide(Set.of(A));
    assertThat(places()).containsExactly(A);

    setSide(Set.of(A, B));
    assertThat(places()).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void a_restarted_node_must_announce_its_types_again() {
    join(B, ROOM);
    var restarted = new NodeId(B.name(), 2);
    placement.onDown(B);
    setSide(Set.of(A, restarted));

    placement.onUp(up(restarted));
    assertThat(places()).containsExactly(A);
    assertThat(placement.isComplete()).isFalse();

    placement.onTypes(restarted, new ShardMessage.Types(ROOM, Set.of(), Map.of()));
    assertThat(places()).containsExactlyInAnyOrder(A, restarted);
    assertThat(placement.isComplete()).isTrue();
  }

  @Test
  void types_that_arrive_before_gossip_reports_their_node_are_kept() {
    placement.onTypes(B, new ShardMessage.Types(ROOM, Set.of(), Map.of()));

    placement.onUp(up(B));

    assertThat(places()).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void a_suspected_node_keeps_its_shards() {
    join(B, ROOM);

    boolean hasChanged = placement.onUp(new Placement.Node(B, 1, false, true));

    assertThat(hasChanged).isFalse();
    assertThat(placement.hasSuspect()).isTrue();
    assertThat(places()).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void a_node_with_a_higher_version_gets_the_same_share_as_any_other() {
    join(B, ROOM);
    join(C, ROOM);
    List<NodeId> before = placesInOrder();

    upgrade(C, 2);

    assertThat(placesInOrder()).isEqualTo(before);
  }

  @Test
  void the_ring_decides_among_the_nodes_that_read_a_shards_version() {
    upgrade(B, 2);
    upgrade(C, 3);

    raiseAllShards(2);
    assertThat(places()).containsExactlyInAnyOrder(B, C);

    raiseAllShards(3);
    assertThat(places()).containsExactly(C);

    placement.onDown(C);
    assertThat(places()).as("the newest code reads the most").containsExactly(B);
  }

  @Test
  void a_node_that_is_set_aside_keeps_only_the_shards_that_no_other_can_read() {
    upgrade(B, 2);
    placement.onAside(Set.of(B.name()));
    assertThat(places()).containsExactly(A);

    raiseAllShards(2);

    assertThat(places()).containsExactly(B);
  }

  @Test
  void versions_do_not_count_beside_a_node_of_release_7() {
    upgrade(B, 2);
    placement.onUp(up(C));
    placement.onTypes(C, new ShardMessage.Types(ROOM, Set.of(), Map.of()));

    raiseAllShards(2);

    assertThat(places()).containsExactlyInAnyOrder(A, B, C);
  }

  private void upgrade(NodeId node, int version) {
    placement.onUp(up(node));
    placement.onTypes(node, new ShardMessage.Types(ROOM, Set.of(), Map.of("room", version)));
  }

  private void raiseAllShards(int version) {
    IntStream.range(0, 200).forEach(i -> placement.raiseVersion(new ShardId("room", i), version));
  }

  private void join(NodeId node, Set<String> types) {
    placement.onUp(up(node));
    placement.onTypes(node, new ShardMessage.Types(types, Set.of(), Maps.toMap(types, _ -> 1)));
  }

  private static Placement.Node up(NodeId node) {
    return new Placement.Node(node, 1, false, false);
  }

  private Set<NodeId> places() {
    return Set.copyOf(placesInOrder());
  }

  private List<NodeId> placesInOrder() {
    return IntStream.range(0, 200)
        .mapToObj(i -> placement.place("room", new ShardId("room", i)))
        .flatMap(Optional::stream)
        .toList();
  }

  private void setSide(Set<NodeId> nodes) {
    placement.onSide(nodes, nodes);
  }
}
