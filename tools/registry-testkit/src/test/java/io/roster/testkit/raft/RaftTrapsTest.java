package io.roster.testkit.raft;

import static io.microraft.MembershipChangeMode.ADD_LEARNER;
import static io.microraft.MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
import static io.microraft.MembershipChangeMode.REMOVE_MEMBER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.VoteResponse;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The faults of MicroRaft that a host must avoid, and cases that only recent versions get right. If
 * an expected failure disappears with a new version, its workaround can go.
 */
@ExtendWith(LoggedFailures.class)
class RaftTrapsTest {
  private static final String LOST = "a confirmed entry changed";
  private static final int SNAPSHOT = 30;

  @Test
  void two_of_four_voters_commit_an_entry_that_a_former_leader_erases() {
    needs(
        Workaround.MAJORITY_FOR_FIRST_COMMIT,
        5,
        LOST,
        cluster -> {
          var former = leader(cluster);
          var rest = cluster.followers();
          var learner = addLearner(cluster, rest.get(3));
          cluster.settle();
          cluster.separate(former, learner);
          former.change(ADD_OR_PROMOTE_TO_FOLLOWER, learner.id);

          // One voter helps to elect a new leader, and changes sides before it gets an entry.
          var resume =
              cluster.stall(
                  frame ->
                      frame.message() instanceof AppendEntriesRequest
                          && !frame.from().equals(former.id));
          cluster.await("elected", () -> rest.stream().anyMatch(SimRaftHost::leads));
          var elector = rest.stream().filter(it -> !it.leads()).findFirst().orElseThrow();
          cluster.separate(former, learner, elector);
          resume.run();
          leader(cluster).write();
          runSeconds(cluster, 2);
          cluster.network.heal();
        });
  }

  @Test
  void a_voter_with_the_longer_log_and_one_with_a_later_term_elect_nobody() {
    needs(
        Workaround.ADOPT_TERM_OF_REFUSAL,
        3,
        "no request succeeds",
        cluster -> {
          var former = leader(cluster);
          var rest = cluster.followers();
          cluster.separate(former);
          former.write();
          var resume = cluster.stall(frame -> frame.message() instanceof VoteResponse);
          cluster.await("two terms ahead", () -> rest.getFirst().term() > former.term() + 1);
          runSeconds(cluster, 1);
          rest.forEach(SimRaftHost::crash);
          resume.run();
          cluster.restart(rest.getFirst());
          cluster.network.heal();
        });
  }

  @Test
  void a_snapshot_chunk_from_a_former_leader_makes_its_receiver_throw() {
    needs(
        Workaround.CHUNKS_ONLY_FROM_LEADER,
        3,
        "NullPointerException",
        cluster -> {
          var former = leader(cluster);
          cluster.separate(cluster.followers().getFirst());
          cluster.commit(SNAPSHOT);
          cluster.followers().getLast().crash();
          var resume = cluster.stall(frame -> frame.to().equals(former.id));
          cluster.network.heal();
          runSeconds(cluster, 2);
          resume.run();
        });
  }

  @Test
  void a_crash_after_a_received_snapshot_restores_entries_of_an_older_term_behind_it() {
    needs(
        Workaround.DROP_CONFLICTING_LOG,
        3,
        "entries after the snapshot",
        cluster -> {
          var former = leader(cluster);
          cluster.commit(SNAPSHOT - 15);
          cluster.separate(former);
          IntStream.range(0, 20).forEach(_ -> former.write());
          cluster.commit(15);
          former.disk.failAfterSnapshot();
          cluster.network.heal();
          cluster.await("stopped", () -> !former.isUp());

          var log =
              cluster.restart(former).node.getReport().thenApply(it -> it.getResult().getLog());
          cluster.await("reported", log::isDone);
          assertThat(log.join().getLastLogOrSnapshotTerm())
              .as("term of the entries after the snapshot")
              .isGreaterThanOrEqualTo(log.join().getLastSnapshotTerm());
        });
  }

  @Test
  void a_learner_cannot_start_after_a_crash_behind_the_snapshot_that_promotes_it() {
    needs(
        Workaround.PROMOTE_FROM_SNAPSHOT,
        3,
        "Promotion to voting member failed",
        cluster -> {
          var follower = cluster.followers().getFirst();
          cluster.separate(follower);
          var learner = addLearner(cluster, follower);
          cluster.retry(leader -> leader.change(ADD_OR_PROMOTE_TO_FOLLOWER, learner.id));
          cluster.commit(SNAPSHOT);
          learner.disk.failAfterSnapshot();
          cluster.network.heal();
          cluster.await("stopped", () -> !learner.isUp());
          cluster.restart(learner);
        });
  }

  @Test
  void an_empty_voter_under_its_old_id_erases_confirmed_entries() {
    var cluster = cluster(3);
    var followers = cluster.followers();
    cluster.separate(followers.getFirst());
    cluster.commit(1);
    cluster.separate(leader(cluster));

    cluster.start(followers.getLast().id, new SimRaftDisk());

    assertThatThrownBy(cluster::settle).hasMessageContaining(LOST);
  }

  @Test
  void a_new_leader_needs_a_round_trip_for_each_entry_that_a_follower_lacks() {
    var cluster = new RaftSim(new Simulation(1, false), 3, 1000);
    cluster.separate(cluster.followers().getFirst());
    cluster.commit(200);
    cluster.network.behave(new LinkQuality(Duration.ofMillis(10), Duration.ZERO, 0, 0, 1));

    cluster.separate(leader(cluster));

    assertThat(cluster.retry(SimRaftHost::write)).isGreaterThan(Duration.ofSeconds(4));
  }

  @Test
  void removing_the_target_of_a_leader_transfer_blocks_writes() {
    var cluster = cluster(3);
    var target = cluster.followers().getFirst();
    target.crash();

    leader(cluster).handOver(target.id);
    cluster.retry(leader -> leader.change(REMOVE_MEMBER, target.id));

    // The task that would end the transfer throws.
    assertThatThrownBy(() -> runSeconds(cluster, 1)).hasMessageContaining("Unknown follower");
    assertThatThrownBy(() -> cluster.commit(1)).hasMessageContaining("no request succeeds");
  }

  @Test
  void an_exception_of_the_state_machine_is_only_logged() {
    var cluster = cluster(3);
    var logged = new ArrayList<String>();
    LoggedFailures.reportTo(logged::add);

    var _ = leader(cluster).node.replicate("not a number");
    cluster.settle();

    assertThat(logged).hasSize(3).allMatch(line -> line.contains("ClassCastException"));
    assertThat(cluster.voters).allMatch(SimRaftHost::isUp);
  }

  @Test
  void replies_to_an_earlier_read_do_not_confirm_a_later_one() {
    var cluster = cluster(3);
    var leader = leader(cluster);
    runSeconds(cluster, 1);
    var resume = cluster.stall(frame -> frame.to().equals(leader.id));
    var earlier = leader.read();
    cluster.simulation.runFor(Duration.ofMillis(10));
    cluster.stall(frame -> frame.from().equals(leader.id));

    var later = leader.read();
    resume.run();
    runSeconds(cluster, 1);

    assertThat(earlier.getAsBoolean()).isTrue();
    assertThat(later.getAsBoolean()).isFalse();
  }

  @Test
  void a_follower_whose_sync_fails_stops_and_acknowledges_nothing() {
    var cluster = cluster(3);
    var followers = cluster.followers();
    followers.forEach(it -> it.disk.failAfter(0));

    var confirmed = leader(cluster).write();
    runSeconds(cluster, 1);

    assertThat(confirmed.getAsBoolean()).isFalse();
    assertThat(followers).noneMatch(SimRaftHost::isUp);
  }

  @Test
  void followers_that_were_cut_off_keep_their_leader_and_can_still_replace_it() {
    var cluster = cluster(3);
    int term = leader(cluster).term();
    for (var follower : cluster.followers()) {
      cluster.separate(follower);
      runSeconds(cluster, 1);
      cluster.network.heal();
      runSeconds(cluster, 1);
    }
    assertThat(leader(cluster).term()).isEqualTo(term);

    leader(cluster).crash();

    assertThat(cluster.retry(SimRaftHost::write)).isLessThan(Duration.ofSeconds(1));
  }

  /** The cluster recovers from the faults with the workaround, and fails without it. */
  private static void needs(
      Workaround workaround, int size, String failure, Consumer<RaftSim> faults) {
    var test = faults.andThen(RaftSim::settle);
    test.accept(cluster(size));

    var without = cluster(size);
    without.workarounds.remove(workaround);
    assertThatThrownBy(() -> test.accept(without)).hasMessageContaining(failure);
  }

  private static SimRaftHost addLearner(RaftSim cluster, SimRaftHost wiped) {
    var learner = cluster.wipe(wiped);
    cluster.retry(leader -> leader.change(REMOVE_MEMBER, wiped.id));
    cluster.retry(leader -> leader.change(ADD_LEARNER, learner.id));
    return learner;
  }

  private static RaftSim cluster(int size) {
    return new RaftSim(new Simulation(1, false), size, SNAPSHOT);
  }

  private static SimRaftHost leader(RaftSim cluster) {
    return cluster.leader().orElseThrow();
  }

  private static void runSeconds(RaftSim cluster, int seconds) {
    cluster.simulation.runFor(Duration.ofSeconds(seconds));
  }
}
