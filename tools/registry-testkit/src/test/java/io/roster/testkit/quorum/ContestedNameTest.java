package io.roster.testkit.quorum;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.quorum.Owners.Candidate;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a registration waits for under a quorum. */
class ContestedNameTest {
  private static final ProcessName NAME = new ProcessName("n");
  private static final Registration IN_DOUBT =
      new Registration.Unknown(NAME, NodeCondition.NO_QUORUM);

  private final Simulation simulation = new Simulation(1);
  private final QuorumSim cluster = new QuorumSim(simulation, 3, _ -> 3);
  private final SimQuorumNode a = cluster.nodes.get(0);
  private final SimQuorumNode b = cluster.nodes.get(1);
  private final SimQuorumNode c = cluster.nodes.get(2);

  ContestedNameTest() {
    runFor(6_000);
    cluster.makeFollower(2);
  }

  private void runFor(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  private static Candidate register(SimQuorumNode node) {
    return node.register(NAME, new Mode.Unique());
  }

  private Registration outcome(Candidate candidate, long millisMax) {
    simulation.runUntil(
        "an outcome", Duration.ofMillis(millisMax), () -> candidate.outcome != null);
    return requireNonNull(candidate.outcome);
  }

  private Candidate granted(Candidate candidate, long millisMax) {
    assertThat(outcome(candidate, millisMax))
        .isEqualTo(new Registration.Registered(candidate.name, candidate.pid));
    return candidate;
  }

  private static Registration takenBy(Candidate owner) {
    return new Registration.AlreadyRegistered(owner.name, owner.pid);
  }

  private static Registration refused(String reason) {
    return new Registration.Refused(NAME, reason);
  }

  @Test
  void of_rivals_on_all_nodes_one_is_granted_and_the_others_learn_it() {
    for (int round = 0; round < 20; round++) {
      var name = new ProcessName("n" + round);
      var rivals = new ArrayList<Candidate>();
      for (var node : List.of(c, b, a, c)) {
        rivals.add(node.register(name, new Mode.Unique()));
        runFor(round % 4);
      }
      runFor(400);

      Candidate owner = cluster.owners.of(name).orElseThrow();
      rivals.remove(owner);
      assertThat(rivals).map(it -> it.outcome).containsOnly(takenBy(owner));
    }
  }

  @Test
  void a_lost_request_is_repeated() {
    int follower = (cluster.leader() + 1) % 3;
    Runnable repair = cluster.cut(follower, cluster.leader());
    var candidate = register(cluster.nodes.get(follower));
    runFor(10);
    repair.run();
    runFor(300);
    assertThat(candidate.outcome).isNull();
    granted(candidate, 400);
  }

  @Test
  void a_node_with_a_tenure_that_does_not_reply_blocks_only_its_own_names() {
    var released = granted(c.register(new ProcessName("released"), new Mode.Unique()), 400);
    granted(register(c), 400);
    c.kill(released.pid);
    runFor(150);
    var _ = c.stallNames();
    granted(a.register(released.name, new Mode.Unique()), 200);
    granted(a.register(new ProcessName("new"), new Mode.Unique()), 200);

    var first = register(a);
    runFor(4_500);
    assertThat(first.outcome).isNull();

    assertThat(outcome(first, 1_000)).isEqualTo(refused("waited for node c"));
  }

  @Test
  void a_name_with_a_known_owner_is_refused_without_waiting_for_a_third_node() {
    var owner = granted(register(a), 400);
    var _ = c.stallNames();

    assertThat(outcome(register(a), 50)).isEqualTo(takenBy(owner));
    assertThat(outcome(register(b), 50)).isEqualTo(takenBy(owner));
  }

  @Test
  void only_the_names_of_a_crashed_node_wait_until_its_tenure_expires() {
    granted(register(c), 400);
    cluster.crash(2);
    var other = a.register(new ProcessName("other"), new Mode.Unique());
    runFor(1_000);
    assertThat(other.isOwner()).isTrue();
    var candidate = register(a);

    runFor(2_800);
    assertThat(candidate.outcome).isNull();
    granted(candidate, 1_700);
  }

  @Test
  void the_loss_of_the_quorum_ends_waiting_and_refuses_later_registrations() {
    var _ = cluster.split(List.of(0, 1, 1));
    var waiting = List.of(register(a), register(a));

    waiting.forEach(it -> assertThat(outcome(it, 3_300)).isEqualTo(IN_DOUBT));
    assertThat(outcome(register(a), 10)).isEqualTo(refused(NodeCondition.NO_QUORUM));
  }

  @Test
  void a_process_that_exits_while_it_waits_gives_way_to_the_next() {
    List<Runnable> resumes = List.of(b.stallVoter(), c.stallVoter());
    var first = register(a);
    var second = register(a);
    runFor(100);

    a.kill(first.pid);

    assertThat(outcome(first, 10)).isEqualTo(new Registration.NotAlive(NAME, first.pid));
    resumes.forEach(Runnable::run);
    granted(second, 2_000);
  }

  /** An owner on c, which gossip has hidden from a. */
  private Candidate unseenOwner() {
    a.setMember(c.id, false);
    return granted(register(c), 400);
  }

  @Test
  void an_owner_that_lookups_do_not_show_keeps_its_name() {
    var owner = unseenOwner();
    assertThat(outcome(register(a), 400)).isEqualTo(takenBy(owner));
  }

  @Test
  void an_owner_that_has_exited_is_not_reported_although_lookups_still_show_it() {
    var owner = granted(register(c), 400);
    runFor(100);
    cluster.after(200, c.stallNames());
    c.kill(owner.pid);
    granted(register(a), 400);
  }

  @Test
  void only_a_registration_that_may_replace_the_owner_gets_its_name() {
    var first = granted(c.register(NAME, new Mode.Supersede()), 400);
    var fenced = granted(c.register(NAME, new Mode.Supersede()), 400);
    assertThat(outcome(a.register(NAME, new Mode.Supersede()), 400)).isEqualTo(takenBy(fenced));
    assertThat(outcome(a.register(NAME, new Mode.Transfer(first.pid)), 400))
        .isEqualTo(takenBy(fenced));

    var _ = granted(a.register(NAME, new Mode.Transfer(fenced.pid)), 400);
    var last = granted(b.register(NAME, new Mode.Replace()), 400);

    assertThat(cluster.owners.all()).containsExactly(last);
  }

  /** Stops the names thread of c while the registration waits for its commit. */
  private Runnable stallDuring(Candidate candidate, int millis) {
    runFor(millis);
    assertThat(candidate.outcome).isNull();
    return c.stallNames();
  }

  @ParameterizedTest(name = "after {0} ms")
  @ValueSource(ints = {2, 6, 8})
  void a_registration_outlasts_a_stall_in_which_the_tenure_is_renewed(int millis) {
    var candidate = register(c);
    Runnable resume = stallDuring(candidate, millis);
    runFor(4_000);

    resume.run();

    granted(candidate, 400);
  }

  @ParameterizedTest(name = "after {0} ms")
  @ValueSource(ints = {2, 6, 8})
  void a_registration_fails_after_a_stall_in_which_the_tenure_was_lost(int millis) {
    var candidate = register(c);
    Runnable resume = stallDuring(candidate, millis);
    var _ = cluster.split(List.of(0, 0, 1));
    runFor(4_000);

    resume.run();

    assertThat(outcome(candidate, 400)).isEqualTo(IN_DOUBT);
  }

  @ParameterizedTest(name = "after {0} ms")
  @ValueSource(ints = {1_700, 1_900, 2_100})
  void a_lock_is_granted_as_soon_as_its_holder_without_a_tenure_has_ended(int millis) {
    var lock = new ProcessName(Claim.LOCK_PREFIX + "l");
    var holder = granted(c.register(lock, new Mode.Unique()), 400);
    // The grants are late, so c loses its lease while the voters still count it.
    var _ = cluster.delay(0, 2, 1_300);
    var _ = cluster.delay(1, 2, 1_300);
    runFor(millis);

    var successor = a.register(lock, new Mode.Unique());
    simulation.runUntil(
        "ended", Duration.ofSeconds(2), () -> !cluster.owners.all().contains(holder));
    granted(successor, 50);

    assertThat(cluster.owners.all()).contains(successor).doesNotContain(holder);
  }
}
