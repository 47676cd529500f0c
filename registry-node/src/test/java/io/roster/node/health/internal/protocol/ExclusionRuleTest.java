package io.roster.node.health.internal.protocol;

import static io.roster.node.health.internal.protocol.JudgedCluster.NEVER;
import static io.roster.node.health.internal.protocol.JudgedCluster.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the judges take node 2 out of Hazelcast. */
class ExclusionRuleTest {

  private static final Set<NodeName> SICK = Set.of(name(2));
  private static final StoreNeeds OWNS_SHARDS = new StoreNeeds(true, Set.of(), Set.of());
  private static final StoreNeeds DRAINED = new StoreNeeds(true, SICK, Set.of());
  private static final StoreNeeds IRREPLACEABLE = new StoreNeeds(true, SICK, SICK);

  private JudgedCluster cluster = new JudgedCluster(3, 3, 1);

  @ParameterizedTest
  @CsvSource({"3, 3, 1600, 5000", "3, 0, 2000, 300", "3, 0, 900, 100", "7, 3, 1600, 1000"})
  void a_node_that_keeps_pausing_stays_until_it_has_handed_over(
      int nodes, int voters, long paused, long running) {
    cluster = new JudgedCluster(nodes, voters, 1);
    report(OWNS_SHARDS);
    pause(10, paused, running);
    assertSpared();
    assertThat(cluster.everExcluded).isEmpty();

    report(DRAINED);
    pause(3, paused, running);

    assertExcluded();
  }

  @Test
  void a_few_pauses_exclude_not_even_a_node_without_shards() {
    report(DRAINED);
    pause(3, 1_600, 5_000);
    assertSpared();
    cluster.run(20_000);

    assertThat(cluster.everExcluded).isEmpty();
    assertThat(cluster.at(0).aside()).isEmpty();
  }

  @Test
  void without_states_in_memory_the_verdict_excludes_at_once() {
    pause(2, 1_600, 1_000);

    assertExcluded();
  }

  @Test
  void a_slow_node_stays_or_returns_if_only_it_can_run_a_type() {
    report(IRREPLACEABLE);
    slowDown();
    assertThat(cluster.everExcluded).isEmpty();

    report(DRAINED);
    cluster.run(2_000);
    assertExcluded();

    report(IRREPLACEABLE);
    cluster.run(2_000);
    assertSpared();
  }

  @Test
  void a_node_that_does_not_reply_is_excluded_with_its_shards() {
    report(OWNS_SHARDS);
    cluster.afflict(2, (from, _, _, _) -> from == 2 ? NEVER : 1);
    cluster.run(6_500);

    assertThat(cluster.everExcluded).isEqualTo(SICK);
  }

  @Test
  void a_node_that_was_declared_dead_stays_out_unless_only_it_can_run_a_type() {
    report(OWNS_SHARDS);
    for (int i = 0; i < 2; i++) {
      cluster.cut(2, 3_000);
      cluster.heal(2);
      cluster.run(3_000);
    }
    assertExcluded();

    report(IRREPLACEABLE);
    cluster.run(1_000);

    assertSpared();
  }

  @Test
  void relapses_prolong_the_verdict_but_not_the_exclusion() {
    report(DRAINED);
    for (int i = 0; i < 2; i++) {
      slowDown();
      assertExcluded();
      cluster.heal(2);
      cluster.run(17_000);
    }

    assertSpared();
  }

  @Test
  void one_judge_that_spares_nobody_is_followed_by_all() {
    report(OWNS_SHARDS);
    cluster.input(1, 0, new HealthInput.NeedsChanged(StoreNeeds.NONE));
    slowDown();

    assertExcluded();
  }

  private void report(StoreNeeds needs) {
    cluster.all().forEach(it -> cluster.input(it, 0, new HealthInput.NeedsChanged(needs)));
  }

  private void slowDown() {
    cluster.afflict(2, (_, _, _, _) -> 150);
    cluster.run(7_000);
  }

  private void pause(int times, long paused, long running) {
    for (int i = 0; i < times; i++) {
      cluster.pause(2, paused);
      cluster.run(running);
    }
  }

  private void assertSpared() {
    assertThat(cluster.all().mapToObj(cluster::at)).map(Diagnosis::spared).containsOnly(SICK);
  }

  private void assertExcluded() {
    assertThat(cluster.all().mapToObj(cluster::at)).map(Diagnosis::excluded).containsOnly(SICK);
  }
}
