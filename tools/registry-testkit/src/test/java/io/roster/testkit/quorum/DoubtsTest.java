package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.table.NameSpan;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which reads of node a may say that a name is gone. The names are those of node c. */
class DoubtsTest {
  private final Simulation simulation = new Simulation(1);
  private final QuorumSim cluster = new QuorumSim(simulation, 3, _ -> 3, (_, least) -> least);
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
  void no_list_waits_for_a_lock_or_a_reserved_name() {
    register(Claim.LOCK_PREFIX + "l", "leased");
    a.deliver(new NamesInput.Reserve(a.table.winner(new ProcessName("leased")).orElseThrow()));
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
  void names_beyond_the_limit_put_their_range_in_doubt() {
    String[] names =
        IntStream.range(10, 30).mapToObj(it -> "n" + it + "x".repeat(200)).toArray(String[]::new);
    register(names);
    crash();

    assertThat(names).noneMatch(it -> a.isCertain(NameSpan.of(it)));
    assertThat(a.isCertain(NameSpan.of("n28"))).isFalse();
    assertThat(a.isCertain("m") && a.isCertain("o")).isTrue();
  }

  @Test
  void the_doubt_ends_when_the_claims_of_a_living_node_are_back() {
    var owner = c.register(new ProcessName("svc"), new NamesInput.Mode.Unique());
    runFor(500);
    a.setMember(c.id, false);
    c.kill(owner.pid);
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
  void a_node_without_the_claims_of_most_voters_doubts_all_names() {
    a.deliver(new NamesInput.MemberDown(b.id));
    a.deliver(new NamesInput.MemberDown(c.id));
    runFor(1_000);

    assertThat(a.status.isHeld()).isTrue();
    assertThat(a.isCertain("other/")).isFalse();
  }

  @Test
  void a_node_that_regains_the_quorum_doubts_all_names_until_each_holder_confirms_its_claims() {
    Runnable resume = c.stallNames();
    loseAndRegain();
    assertThat(a.isCertain("other/")).isFalse();

    resume.run();
    runFor(1_500);
    assertThat(a.isCertain("other/")).isTrue();
  }

  @Test
  void a_node_that_regains_the_quorum_doubts_all_names_until_it_has_the_leases_of_a_majority() {
    a.deliver(new NamesInput.Merged(b.id, false));
    a.deliver(new NamesInput.Merged(c.id, false));
    loseAndRegain();
    assertThat(a.isCertain("other/")).isFalse();

    a.deliver(new NamesInput.Merged(b.id, true));
    runFor(500);
    assertThat(a.isCertain("other/")).isTrue();
  }

  @Test
  void a_node_that_has_started_doubts_all_names_until_it_has_the_leases_of_a_majority() {
    cluster.restart(0);
    SimQuorumNode started = cluster.nodes.getFirst();
    started.clients.thread.pause();
    runFor(7_000);
    assertThat(started.status.isHeld()).isTrue();
    assertThat(started.isCertain("")).isFalse();

    started.clients.thread.resume();
    runFor(1_500);
    assertThat(started.isCertain("")).isTrue();
  }

  @Test
  void a_resumed_node_doubts_all_names_even_if_its_leases_learn_late_of_the_lost_links() {
    loseAndRegain();

    a.deliver(new NamesInput.Merged(b.id, false));
    a.deliver(new NamesInput.Merged(c.id, false));
    runFor(1);

    assertThat(a.isCertain("")).isFalse();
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
