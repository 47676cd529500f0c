package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** This node is {@code a}. The start delay is 1 s and the move delay is 2 s. */
final class FleetViewTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final Set<String> ROOM = Set.of("room");
  private static final NodeMetadata READY = NodeMetadata.PLAIN.withArbiterReady(true);

  /** The nodes that the store has expelled. */
  private final Set<String> cutOff = new HashSet<>();

  private final FleetView view =
      new FleetView(
          member("a", 1, MemberState.ALIVE, false),
          FleetOptions.DEFAULT.withDelays(Duration.ofSeconds(1), Duration.ofSeconds(2)),
          node -> cutOff.contains(node.name().value()),
          0);

  FleetViewTest() {
    view.updateTypes(id("a", 1), ROOM, 0);
  }

  @Test
  void workers_belong_on_nodes_that_are_up_and_know_their_type() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.updateMember(member("c", 1, MemberState.ALIVE, false), 0);
    view.updateTypes(id("b", 1), ROOM, 0);
    view.updateTypes(id("c", 1), Set.of("lobby"), 0);
    assertThat(places()).containsExactlyInAnyOrder("a", "b");

    view.updateMember(member("b", 1, MemberState.DEAD, false), 0);
    assertThat(places()).containsExactly("a");
    assertThat(view.place("unknown", new ProcessName("w"))).isEmpty();
  }

  @Test
  void no_worker_is_placed_on_a_leaving_node() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.updateTypes(id("b", 1), ROOM, 0);
    view.updateMember(member("b", 1, MemberState.ALIVE, true), 0);
    assertThat(places()).containsExactly("a");

    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.leave(0);
    assertThat(places()).containsExactly("b");
  }

  @Test
  void a_restarted_node_must_announce_its_types_again() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.updateTypes(id("b", 1), ROOM, 0);

    view.updateMember(member("b", 2, MemberState.ALIVE, false), 0);
    assertThat(places()).containsExactly("a");
    view.updateMember(member("b", 1, MemberState.DEAD, false), 0);
    view.updateTypes(id("b", 2), ROOM, 0);
    assertThat(places()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void types_that_arrive_before_gossip_reports_their_node_are_kept() {
    view.updateTypes(id("b", 1), ROOM, 0);

    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);

    assertThat(places()).containsExactlyInAnyOrder("a", "b");
    assertThat(view.snapshot(SECOND).mayStart()).isTrue();
  }

  @Test
  void starts_and_moves_wait_for_a_stable_view() {
    assertThat(view.snapshot(SECOND - 1).mayStart()).isFalse();
    assertThat(view.snapshot(SECOND).mayStart()).isTrue();
    assertThat(view.snapshot(SECOND).mayMove()).isFalse();
    assertThat(view.snapshot(2 * SECOND).mayMove()).isTrue();

    view.updateMember(member("b", 1, MemberState.ALIVE, false), 3 * SECOND);
    view.updateTypes(id("b", 1), ROOM, 3 * SECOND);
    assertThat(view.snapshot(3 * SECOND).mayStart()).isFalse();
    assertThat(view.snapshot(4 * SECOND).mayStart()).isTrue();
  }

  @Test
  void workers_of_a_dead_node_start_without_delay() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.updateTypes(id("b", 1), ROOM, 0);

    view.updateMember(member("b", 1, MemberState.DEAD, false), 9 * SECOND);

    assertThat(places()).containsExactly("a");
    assertThat(view.snapshot(9 * SECOND).mayStart()).isTrue();
    assertThat(view.snapshot(9 * SECOND).mayMove()).isFalse();
  }

  @Test
  void no_worker_is_placed_on_a_node_whose_store_is_not_ready() {
    Member ready = member("b", 1, MemberState.ALIVE, false);
    view.updateMember(
        new Member(
            ready.id(), ready.gossipAddress(), ready.state(), 1, READY.withArbiterReady(false)),
        0);
    view.updateTypes(id("b", 1), ROOM, 0);
    assertThat(places()).containsExactly("a");

    view.updateMember(ready, 0);
    assertThat(places()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void workers_of_an_expelled_node_start_without_delay_and_return_when_it_rejoins() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.updateTypes(id("b", 1), ROOM, 0);
    view.updateMember(member("b", 1, MemberState.DEAD, false), 9 * SECOND);
    cutOff.add("b");

    view.updateMember(member("b", 1, MemberState.ALIVE, false), 9 * SECOND);
    assertThat(view.snapshot(9 * SECOND).mayStart()).isTrue();
    view.updateTypes(id("b", 1), ROOM, 9 * SECOND);
    assertThat(places()).containsExactly("a");
    assertThat(view.updateCutOff(10 * SECOND)).isTrue();

    cutOff.clear();
    assertThat(view.updateCutOff(11 * SECOND)).isFalse();
    assertThat(places()).containsExactlyInAnyOrder("a", "b");
    assertThat(view.snapshot(11 * SECOND).mayStart()).isFalse();
  }

  @Test
  void a_suspicion_delays_moves_but_not_starts() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    view.updateTypes(id("b", 1), ROOM, 0);
    view.updateMember(member("b", 1, MemberState.SUSPECT, false), 0);
    assertThat(view.snapshot(10 * SECOND).mayMove()).isFalse();
    assertThat(view.snapshot(10 * SECOND).mayStart()).isTrue();

    view.updateMember(member("b", 1, MemberState.ALIVE, false), 10 * SECOND);
    assertThat(view.snapshot(10 * SECOND).mayMove()).isTrue();
  }

  @Test
  void starts_wait_a_limited_time_for_the_types_of_a_new_member() {
    view.updateMember(member("b", 1, MemberState.ALIVE, false), 0);
    assertThat(view.snapshot(4 * SECOND).mayStart()).isFalse();
    assertThat(view.snapshot(6 * SECOND).mayStart()).isTrue();
  }

  private Set<String> places() {
    return IntStream.range(0, 200)
        .mapToObj(i -> view.place("room", new ProcessName("w" + i)))
        .flatMap(Optional::stream)
        .map(NodeName::value)
        .collect(Collectors.toSet());
  }

  private static NodeId id(String name, long start) {
    return new NodeId(new NodeName(name), start);
  }

  private static Member member(String name, long start, MemberState state, boolean leaving) {
    return new Member(
        id(name, start),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
        state,
        1,
        leaving ? READY.asLeaving() : READY);
  }
}
