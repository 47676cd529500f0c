package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** How quorum leases end, and what a node reports about them. Clocks drift by up to 5 %. */
class TenureTest {
  private static final ProcessName NAME = new ProcessName("n");
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Simulation simulation = new Simulation(1);
  private QuorumSim cluster = start(3, _ -> 3);

  private QuorumSim start(int size, IntUnaryOperator voters) {
    var started = new QuorumSim(simulation, size, voters);
    runFor(6_000);
    return started;
  }

  private void runFor(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  private long millisUntil(BooleanSupplier isReached) {
    return simulation.runUntil("the condition", LIMIT, isReached).toMillis();
  }

  private SimQuorumNode node(int index) {
    return cluster.nodes.get(index);
  }

  private boolean lists(int index, int other) {
    return node(index).status.otherHolders().contains(node(other).id);
  }

  @Test
  void an_owner_without_a_tenure_gets_the_grace_period_and_ends_before_its_node_is_forgotten() {
    var owner = node(2).register(NAME, new Mode.Unique());
    millisUntil(owner::isOwner);

    var _ = cluster.split(List.of(0, 0, 1));

    assertThat(millisUntil(() -> !node(2).status.isHeld())).isBetween(2_500L, 3_200L);
    assertThat(millisUntil(() -> cluster.owners.all().isEmpty())).isBetween(470L, 530L);
    assertThat(millisUntil(() -> !lists(0, 2) || !lists(1, 2))).isBetween(500L, 1_700L);
  }

  @Test
  void a_tenure_that_returns_during_the_grace_period_saves_no_owner() {
    var owner = node(2).register(NAME, new Mode.Unique());
    millisUntil(owner::isOwner);
    List<Runnable> repairs = List.of(cluster.delay(0, 2, 1_200), cluster.delay(1, 2, 1_200));
    runFor(2_150);
    repairs.forEach(Runnable::run);
    millisUntil(() -> !node(2).status.isHeld());

    millisUntil(() -> node(2).status.isHeld());

    assertThat(cluster.owners.all()).isEmpty();
  }

  @Test
  void a_node_that_leaves_is_forgotten_when_its_owners_have_ended_and_takes_no_new_tenure() {
    var owner = node(2).register(NAME, new Mode.Unique());
    millisUntil(owner::isOwner);

    node(2).leave();

    assertThat(millisUntil(() -> !node(2).status.isHeld())).isZero();
    assertThat(millisUntil(() -> !lists(0, 2))).isBetween(470L, 550L);
    assertThat(cluster.owners.all()).isEmpty();
    runFor(1_000);
    assertThat(List.of(lists(0, 2), lists(1, 2), node(2).status.isHeld())).containsOnly(false);
  }

  @Test
  void a_node_that_leaves_without_a_tenure_is_forgotten_at_once() {
    var _ = cluster.delay(0, 2, 1_200);
    var _ = cluster.delay(1, 2, 1_200);
    runFor(5_000);
    assertThat(node(2).status.isHeld()).isFalse();
    assertThat(lists(0, 2)).isTrue();

    node(2).leave();

    assertThat(millisUntil(() -> !lists(0, 2))).isLessThan(10);
  }

  @Test
  void a_registration_does_not_wait_for_a_node_that_has_left() {
    var _ = node(2).stallNames();
    var candidate = node(0).register(NAME, new Mode.Unique());

    node(2).leave();

    millisUntil(() -> !lists(0, 2));
    assertThat(millisUntil(candidate::isOwner)).isLessThan(20);
  }

  @Test
  void a_node_without_a_vote_adds_nothing_to_a_majority() {
    cluster = start(5, _ -> 3);

    var _ = cluster.split(List.of(0, 0, 1, 1, 1));
    runFor(4_000);

    assertThat(cluster.nodes)
        .map(it -> it.status.isHeld())
        .containsExactly(true, true, false, false, false);
  }

  @Test
  void half_of_the_voters_are_no_majority() {
    cluster = start(4, _ -> 4);

    var _ = cluster.split(List.of(0, 0, 1, 1));
    runFor(4_000);

    assertThat(cluster.nodes).noneMatch(it -> it.status.isHeld());
  }

  @Test
  void a_voter_counts_as_reachable_until_its_last_grant_runs_out() {
    assertThat(node(0).status.reachableVoters()).hasSize(3);

    cluster.crash(2);

    assertThat(millisUntil(() -> node(0).status.reachableVoters().size() < 3))
        .isBetween(2_500L, 3_500L);
    assertThat(node(0).status.reachableVoters()).map(NodeName::value).containsExactly("a", "b");
    assertThat(node(0).status.isHeld()).isTrue();
  }

  @Test
  void a_linked_node_with_other_voters_is_reported() {
    cluster = start(4, index -> index == 3 ? 4 : 3);
    assertThat(node(0).status.disagreeing()).map(NodeName::value).containsExactly("d");

    cluster.crash(3);

    millisUntil(() -> node(0).status.disagreeing().isEmpty());
  }

  @Test
  void a_linked_node_that_names_no_voters_is_reported_after_seven_of_its_digests() {
    cluster = new QuorumSim(simulation, 4, index -> index == 3 ? 0 : 3);

    assertThat(millisUntil(() -> !node(0).status.disagreeing().isEmpty()))
        .isBetween(5_700L, 7_600L);
  }
}
