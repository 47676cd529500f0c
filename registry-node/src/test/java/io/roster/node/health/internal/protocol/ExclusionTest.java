package io.roster.node.health.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the judges take node 2 out of a Hazelcast cluster that holds states. */
class ExclusionTest {

  private static final Set<NodeName> SICK = Set.of(JudgedCluster.name(2));

  private final JudgedCluster cluster = new JudgedCluster(3, 3, 1);

  @BeforeEach
  void holdStates() {
    report(StateCopies.AT_REST);
  }

  @ParameterizedTest
  @CsvSource({"2, 1600, 3000", "4, 2000, 300", "9, 900, 100"})
  void a_node_that_keeps_pausing_is_excluded_within_ten_seconds(
      int times, long paused, long running) {
    for (int i = 0; i < times; i++) {
      cluster.pause(2, paused);
      cluster.run(running);
    }

    assertExcluded();
  }

  @Test
  void relapses_prolong_the_verdict_but_not_the_exclusion() {
    relapse();
    assertThat(cluster.all().mapToObj(cluster::at)).map(Diagnosis::spared).containsOnly(SICK);

    slowDown(3_000);
    assertExcluded();
  }

  @Test
  void one_judge_that_spares_nobody_is_followed_by_all() {
    cluster.input(1, 0, new HealthInput.CopiesChanged(StateCopies.NONE));

    relapse();

    assertExcluded();
  }

  @Test
  void a_start_lasts_while_the_copies_move_but_at_most_thirty_seconds() {
    cluster.restart(2, true);
    report(StateCopies.MOVING);

    slowDown(29_000);
    assertThat(cluster.everSick).isEmpty();

    slowDown(10_000);
    assertExcluded();
  }

  @Test
  void while_copies_move_only_a_lasting_fault_excludes_a_node() {
    report(StateCopies.MOVING);

    slowDown(2_500);
    cluster.heal(2);
    cluster.run(15_000);
    assertThat(cluster.everSick).isEmpty();

    slowDown(8_000);
    assertExcluded();
  }

  private void relapse() {
    for (int i = 0; i < 2; i++) {
      slowDown(7_000);
      assertExcluded();
      cluster.heal(2);
      cluster.run(17_000);
    }
  }

  private void report(StateCopies copies) {
    cluster.all().forEach(it -> cluster.input(it, 0, new HealthInput.CopiesChanged(copies)));
  }

  private void slowDown(long millis) {
    cluster.afflict(2, (_, _, _, _) -> 150);
    cluster.run(millis);
  }

  private void assertExcluded() {
    assertThat(cluster.all().mapToObj(cluster::at)).map(Diagnosis::excluded).containsOnly(SICK);
  }
}
