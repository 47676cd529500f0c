package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.table.NameSpan;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which reads of node a may say that a name is gone. The names are those of node c. */
class DoubtsTest {
  private final Simulation simulation = new Simulation(1);
  private final QuorumSim cluster = new QuorumSim(simulation, 3, _ -> 3);
  private final SimQuorumNode a = cluster.nodes.get(0);
  private final SimQuorumNode b = cluster.nodes.get(1);
  private final SimQuorumNode c = cluster.nodes.get(2);

  DoubtsTest() {
    runFor(6_000);
  }

  @Test
  void a_crash_puts_only_the_names_of_its_node_in_doubt_until_its_tenure_expires() {
    register("svc/c");
    crash();

    assertThat(a.isCertain("other/")).isTrue();
    assertThat(a.isCertain(NameSpan.of("svc/"))).isTrue();
    assertThat(a.isCertain(NameSpan.list("svc/", "svc/c"))).isTrue();
    assertThat(a.isCertain("svc/")).isFalse();
    assertThat(a.isCertain(NameSpan.of("svc/c"))).isFalse();
    runFor(5_000);
    assertThat(a.isCertain("")).isTrue();
  }

  @Test
  void no_list_waits_for_a_lock_or_a_leased_name() {
    register(Claim.LOCK_PREFIX + "l");
    var holder = new SimHolder(cluster, new LeaseChecker(cluster), "lease", List.of(2));
    runFor(200);
    holder.acquire("leased", 0);
    runFor(200);
    assertThat(holder.names).containsKey("leased");
    crash();

    assertThat(a.isCertain("")).isTrue();
  }

  @Test
  void a_hidden_name_is_in_doubt_before_its_sweep() {
    register("svc/c");
    a.table.table().hide(c.id);

    assertThat(a.isCertain("svc/")).isFalse();
    assertThat(a.isCertain("other/")).isTrue();
  }

  @Test
  void the_doubt_ends_when_the_claims_of_a_living_node_are_back() {
    c.register(new ProcessName("svc"), new NamesInput.Mode.Unique());
    runFor(500);
    a.setMember(c.id, false);

    runFor(6_000);
    assertThat(a.isCertain("svc")).isFalse();

    a.setMember(c.id, true);
    runFor(100);
    assertThat(a.isCertain("svc")).isTrue();
  }

  @Test
  void a_node_that_is_cut_off_doubts_all_names_from_the_first_death() {
    var _ = cluster.delay(0, 1, 9_000);
    var _ = cluster.delay(0, 2, 9_000);
    a.setMember(c.id, false);
    runFor(1_000);

    assertThat(a.status.isHeld()).isTrue();
    assertThat(a.isCertain("other/")).isFalse();
  }

  @Test
  void a_node_without_a_leader_doubts_all_names() {
    List.of(b, c).forEach(SimQuorumNode::stallVoter);
    runFor(3_000); // until then, the stalled voters count as busy and keep their leader
    runFor(2_000);

    assertThat(a.status.isHeld()).isTrue();
    assertThat(a.isCertain("other/")).isFalse();
  }

  @Test
  void a_node_that_regains_the_quorum_doubts_all_names_until_it_has_caught_up_with_the_log() {
    var _ = b.stallVoter();
    Runnable resume = c.stallVoter();
    loseAndRegain();
    assertThat(a.isCertain("other/")).isFalse();

    resume.run();
    runFor(1_500);
    assertThat(a.isCertain("other/")).isTrue();
  }

  @Test
  void a_node_that_has_started_doubts_all_names_until_it_has_caught_up_with_the_log() {
    cluster.restart(0);
    SimQuorumNode started = cluster.nodes.getFirst();
    var _ = b.stallVoter();
    Runnable resume = c.stallVoter();
    runFor(7_000);
    assertThat(started.status.isHeld()).isTrue();
    assertThat(started.isCertain("")).isFalse();

    resume.run();
    runFor(1_500);
    assertThat(started.isCertain("")).isTrue();
  }

  private void loseAndRegain() {
    cluster.after(4_000, a.pause());
    runFor(7_000);
    assertThat(a.status.isHeld()).isTrue();
  }

  private void register(String... names) {
    for (String name : names) {
      c.register(new ProcessName(name), new NamesInput.Mode.Unique());
    }
    runFor(500);
  }

  private void crash() {
    cluster.crash(2);
    a.setMember(c.id, false);
    runFor(300);
  }

  private void runFor(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }
}
