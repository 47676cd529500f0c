package io.roster.testkit.raft;

import static io.roster.testkit.raft.RaftSim.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.message.LogMessage.Piece;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the log's list of voters follows the wish, and when it does not. */
@ExtendWith(LoggedFailures.class)
class VoterListTest {
  private final RaftSim cluster = RaftSim.of(3);

  @ParameterizedTest
  @CsvSource({"1, abc a", "1, abcde cd", "2, b", "3, abcde abc", "3, def", "3, abcd bcd"})
  void one_rolling_restart_reaches_any_list_in_one_log(int first, String lists) {
    var sim = RaftSim.of(first).started();
    for (String voters : lists.split(" ", -1)) {
      roll(sim, voters);
      sim.recover();
      assertThat(sim.outsider().sees().change().list()).isEqualTo(names(voters));
    }
    assertThat(sim.foundings).containsExactly(false);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void a_voter_with_only_its_own_name_founds_nothing(int size) {
    var sim = RaftSim.of(size).started();
    var all = sim.named;
    sim.separate(sim.node("a"));

    sim.named = names("a");
    var alone = sim.restart(sim.node("a"));
    sim.runMillis(20_000);
    assertThat(alone.sees().leader()).isEmpty();
    sim.network.heal();
    sim.runMillis(20_000);

    assertThat(sim.foundings).containsExactly(false);
    assertThat(alone.sees().change().list()).isEqualTo(all);
    assertThat(sim.node("b").sees().change().describe().orElseThrow()).contains("waits for [a]");
  }

  @Test
  void at_a_declared_first_start_a_voter_with_only_its_own_name_yields_to_the_others() {
    cluster.named = names("a");
    var alone = cluster.start("a");
    cluster.named = names("abc");
    cluster.startMarked("b");
    cluster.runMillis(20_000);
    assertThat(cluster.foundings).isEmpty();

    cluster.startMarked("c");
    cluster.recover();

    assertThat(alone.sees().change().list()).isEqualTo(names("abc"));
  }

  @Test
  void an_empty_voter_that_has_founded_alone_yields_for_good_when_it_meets_the_others() {
    var log = cluster.started().node("b").status.lineage();
    cluster.separate(cluster.node("a"));
    cluster.named = names("a");
    var alone = cluster.wipe(cluster.node("a"));
    cluster.await("a second log", () -> alone.sees().leader().isPresent());

    cluster.network.heal();
    cluster.runMillis(2000);
    assertThat(alone.sees().change().list()).isEqualTo(names("abc"));
    assertThat(alone.sees().troubles()).contains("its log is not that of [b, c]");
    assertThat(cluster.node("b").status.lineage()).isEqualTo(log);

    cluster.separate(alone);
    cluster.runMillis(5000);
    assertThat(alone.sees().leader()).isEmpty();
    assertThat(alone.leads()).isFalse();
  }

  @Test
  void the_log_of_a_lone_voter_that_new_voters_have_displaced_can_be_chosen() {
    var sim = RaftSim.of(1).started();
    sim.commit(3);
    var confirmed = sim.outsider().view.items.stream().skip(1).toList();
    sim.named = names("abc");
    var added = List.of(sim.startMarked("b"), sim.startMarked("c"));
    sim.separate(sim.node("a"), sim.outsider());
    sim.confirm(added.getFirst().write());
    sim.network.heal();
    sim.runMillis(2000);
    assertThat(sim.outsider().sees().change().list()).isEqualTo(names("abc"));

    added.forEach(sim::kill);
    added.forEach(sim::wipe);
    sim.recover();

    assertThat(sim.foundings).containsExactly(false, false, true);
    assertThat(sim.outsider().view.items).containsSequence(confirmed);
  }

  @Test
  void two_logs_of_which_neither_prevails_grant_nothing_until_one_is_given_up() {
    cluster.started().named = names("def");
    var added = List.of(cluster.start("d"), cluster.start("e"), cluster.start("f"));
    cluster.separate(added.toArray(SimLogNode[]::new));
    cluster.confirm(added.getFirst().write());

    cluster.network.heal();
    cluster.runMillis(2000);
    assertThat(cluster.nodes.values())
        .allSatisfy(it -> assertThat(it.sees().doubt().orElseThrow()).contains("another log"));

    added.forEach(cluster::kill);
    cluster.runMillis(1000);
    assertThat(cluster.outsider().sees().doubt()).isEmpty();
  }

  @Test
  void new_voters_that_have_seen_the_log_wait_for_its_only_voter() {
    var sim = RaftSim.of(1).started();
    sim.named = names("abc");
    var added = List.of(sim.start("b"), sim.start("c"));
    sim.settle();
    sim.nodes.values().forEach(sim::kill);

    added.forEach(sim::restart);
    sim.runMillis(20_000);
    assertThat(sim.node("b").sees().waitingFor()).isEqualTo(names("a"));

    sim.restart(sim.node("a"));
    sim.recover();
    assertThat(sim.foundings).containsExactly(false);
  }

  @Test
  void a_misspelt_name_costs_no_voter_its_seat() {
    cluster.started().named = names("abx");
    List.copyOf(cluster.nodes.values()).forEach(cluster::restart);

    cluster.runMillis(20_000);

    var change = cluster.outsider().sees().change();
    assertThat(change.list()).isEqualTo(names("abc"));
    assertThat(change.describe().orElseThrow()).contains("wishes for [a, b, x]", "waits for [x]");
  }

  @Test
  void a_new_voter_counts_only_when_it_has_caught_up() {
    var sim = RaftSim.of(1).started();
    sim.named = names("ab");
    var resume = sim.stall(it -> it.is(Piece.class) && it.to().name.value().equals("b"));
    var added = sim.start("b");
    sim.restart(sim.node("a"));
    sim.runMillis(20_000);
    assertThat(sim.node("a").stored().committed().newcomers()).containsExactly(added.name);

    sim.kill(added);
    sim.settle();
    assertThat(sim.outsider().sees().change().list()).isEqualTo(names("a"));

    resume.run();
    sim.restart(added);
    sim.recover();
  }

  @Test
  void two_changes_of_the_list_are_a_quorum_lease_apart() {
    var sim = RaftSim.of(5).started();
    roll(sim, "abc");
    var times = new ArrayList<Duration>();

    for (int size : List.of(4, 3)) {
      sim.await("a step", () -> sim.outsider().sees().change().list().size() == size);
      times.add(sim.simulation.now());
    }

    assertThat(times.getLast().minus(times.getFirst())).isGreaterThan(Duration.ofMillis(4_500));
  }

  @Test
  void half_of_four_voters_confirm_nothing_and_keep_no_leader() {
    var sim = RaftSim.of(4).started();
    var leader = sim.leader();
    sim.followers().subList(0, 2).forEach(SimLogNode::crash);

    var write = leader.write(Long.BYTES, Duration.ofSeconds(5));

    assertThat(sim.outcome(write)).isNotInstanceOf(LogOutcome.Applied.class);
    assertThat(sim.anyLeader()).isEmpty();
  }

  @Test
  void an_idle_leader_of_half_the_voters_steps_down() {
    var sim = RaftSim.of(4).started();
    sim.followers().subList(0, 2).forEach(SimLogNode::crash);

    sim.runMillis(2000);

    assertThat(sim.anyLeader()).isEmpty();
  }

  /** Starts the new voters, and restarts all other nodes. */
  private static void roll(RaftSim sim, String voters) {
    var running = List.copyOf(sim.nodes.values());
    sim.named = names(voters);
    sim.named.stream()
        .filter(it -> !sim.nodes.containsKey(it))
        .forEach(it -> sim.start(it.value()));
    for (var node : running.reversed()) {
      sim.restart(node);
      sim.settle();
    }
  }
}
