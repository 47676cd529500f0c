package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.RaftPacket;
import io.roster.node.log.wire.LogCodec;
import io.roster.testkit.sim.LinkQuality;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The faults of MicroRaft that the host avoids, and cases that only recent versions get right. */
@ExtendWith(LoggedFailures.class)
class RaftTrapsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void two_of_four_voters_commit_no_entry_that_a_former_leader_can_erase() {
    var cluster = RaftSim.of(5).started();
    var former = cluster.leader();
    var rest = cluster.followers().subList(0, 3);
    var learner = cluster.wipe(cluster.followers().getLast());
    cluster.await("a learner", () -> !learner.status.lineage().isEmpty());
    cluster.separate(former, learner);
    cluster.await("promoted", () -> learner.stored().latest().learners().isEmpty());

    // One voter helps to elect a new leader, and changes sides before it gets an entry.
    var resume =
        cluster.stall(it -> it.is(AppendEntriesRequest.class) && !it.from().equals(former));
    cluster.await("elected", () -> rest.stream().anyMatch(SimLogNode::leads));
    cluster.separate(
        former, learner, rest.stream().filter(it -> !it.leads()).findFirst().orElseThrow());
    resume.run();
    var write = cluster.leader().write();
    cluster.runMillis(2000);

    assertThat(write).isNotDone();
    cluster.confirm(former.write());
    cluster.network.heal();
    cluster.recover();
  }

  @ParameterizedTest(name = "{0} ms")
  @ValueSource(ints = {60, 120, 150, 240})
  void each_commit_takes_one_round_trip(int tripMillis) {
    var cluster = RaftSim.of(3).started();
    cluster.delayMillis = _ -> tripMillis / 2;
    cluster.runMillis(1_000);

    for (int i = 0; i < 20; i++) {
      assertThat(cluster.confirm(cluster.leader().write()))
          .isLessThan(Duration.ofMillis(tripMillis + 10));
    }
  }

  @Test
  void a_voter_with_the_longer_log_and_one_with_a_later_term_elect_a_leader() {
    var cluster = RaftSim.of(3).started();
    var former = cluster.leader();
    var rest = cluster.followers();
    cluster.separate(former);
    var _ = former.write();
    var resume = cluster.stall(it -> it.is(VoteResponse.class));
    cluster.await(
        "two terms ahead", () -> rest.getFirst().status.term() > former.status.term() + 1);
    cluster.runMillis(1000);
    rest.forEach(SimLogNode::crash);
    resume.run();

    cluster.restart(rest.getFirst());
    cluster.network.heal();

    assertThat(cluster.settle()).isLessThan(SECOND);
  }

  @Test
  void a_voter_that_has_missed_the_request_for_its_vote_is_asked_again_in_that_term() {
    var cluster = RaftSim.of(2).started();
    var candidate = cluster.leader();
    var other = cluster.followers().getFirst();
    cluster.separate(candidate);
    var _ = candidate.write();
    cluster.runMillis(2000);
    cluster.stall(it -> it.to().equals(other) && it.is(VoteRequest.class));
    cluster.network.heal();
    int term = candidate.status.term() + 5;
    cluster.await("the longest timeout", () -> candidate.status.term() == term);

    cluster.restart(other);
    cluster.settle();

    assertThat(cluster.leader().status.term()).isEqualTo(term);
  }

  @Test
  void a_snapshot_from_a_former_leader_is_used() {
    var cluster = RaftSim.of(3).started();
    var former = cluster.leader();
    var behind = cluster.followers().getFirst();
    cluster.separate(behind);
    cluster.commit(RaftSim.SNAPSHOT);
    cluster.followers().getLast().crash();
    var resume = cluster.stall(it -> it.to().equals(former) && it.is(Fetch.class));
    cluster.stall(it -> it.is(PreVoteRequest.class));
    cluster.network.heal();
    cluster.runMillis(2000);

    resume.run();
    cluster.runMillis(1000);

    assertThat(behind.stored().snapshotIndex()).isEqualTo(former.stored().snapshotIndex());
  }

  @Test
  void a_crash_after_a_received_snapshot_restores_no_entry_of_an_older_term() {
    var cluster = RaftSim.of(3).started();
    var former = cluster.leader();
    cluster.separate(former);
    var _ = former.write();
    cluster.commit(RaftSim.SNAPSHOT);

    var id = former.stored().id();
    var restarted = crashAfterSnapshot(cluster, former);

    assertThat(restarted.stored().id()).isEqualTo(id);
    assertThat(restarted.stored().lastTerm()).isEqualTo(cluster.leader().status.term());
    cluster.recover();
  }

  @Test
  void a_learner_starts_after_a_crash_behind_the_snapshot_that_promotes_it() {
    var cluster = RaftSim.of(3).started();
    var learner = cluster.wipe(cluster.followers().getFirst());
    cluster.await("following", () -> learner.status.leader().isPresent());
    cluster.runMillis(5);
    cluster.separate(learner);
    cluster.await("promoted", () -> cluster.leader().stored().committed().learners().isEmpty());
    cluster.commit(RaftSim.SNAPSHOT);

    assertThat(crashAfterSnapshot(cluster, learner).stored().committed().learners()).isEmpty();

    cluster.voters().forEach(it -> it.part.giveWay(!it.name.equals(learner.name)));
    cluster.await("leading", cluster.node(learner.name.value())::leads);
  }

  @Test
  void a_voter_that_joins_with_a_later_snapshot_than_its_leader_has_catches_up() {
    var cluster = RaftSim.of(3).started();
    cluster.node("a").part.giveWay(true);
    cluster.runMillis(1000);
    cluster.snapshotEntries = 7;
    cluster.restart(cluster.node("a"));
    cluster.recover();
    var resume =
        cluster.stall(
            it -> it.message() instanceof Fetch fetch && fetch.purpose() == Fetch.FOR_JOINING);
    var learner = cluster.wipe(cluster.followers().getLast());
    cluster.await("added", () -> !cluster.leader().stored().committed().learners().isEmpty());
    cluster.commit(RaftSim.SNAPSHOT + 7);

    resume.run();
    cluster.recover();

    assertThat(cluster.leader().stored().committed().voting()).contains(learner.stored().id());
  }

  @Test
  void a_new_leader_finds_the_end_of_a_short_log_in_one_round_trip() {
    var cluster = RaftSim.of(3);
    cluster.snapshotEntries = 1000;
    cluster.started().separate(cluster.followers().getFirst());
    cluster.commit(200);
    cluster.network.behave(new LinkQuality(Duration.ofMillis(10), Duration.ZERO, 0, 0, 1));

    cluster.separate(cluster.leader());

    assertThat(cluster.confirm(cluster.outsider().write())).isLessThan(SECOND);
  }

  @Test
  void writes_continue_when_the_successor_in_a_hand_over_loses_its_seat() {
    var cluster = RaftSim.of(3).started();
    cluster.stall(it -> it.is(TriggerLeaderElectionRequest.class));
    cluster.leader().part.giveWay(true);
    cluster.runMillis(10);

    cluster.wipe(cluster.followers().getFirst());

    assertThat(cluster.settle()).isLessThan(SECOND);
    cluster.recover();
  }

  @Test
  void an_exception_of_the_state_stops_the_voter() {
    var cluster = RaftSim.of(1).started();

    var outcome =
        cluster.outcome(cluster.outsider().propose(Ledger.bytes(Ledger.POISON, Long.BYTES)));

    assertThat(outcome)
        .isInstanceOf(LogOutcome.Unknown.class)
        .asString()
        .contains("stopped voting", "poison");
  }

  @Test
  void voters_that_miss_their_leader_at_the_same_moment_do_not_split_the_vote() {
    var cluster = RaftSim.of(3).started();
    int term = cluster.leader().status.term();
    cluster.network.behave(new LinkQuality(Duration.ofMillis(1), Duration.ZERO, 0, 0, 1));
    var paused = cluster.followers().stream().map(SimLogNode::pause).toList();
    cluster.runMillis(200);
    cluster.kill(cluster.leader());

    paused.forEach(Runnable::run);
    cluster.settle();

    assertThat(cluster.leader().status.term()).isEqualTo(term + 1);
  }

  @Test
  void voters_whose_syncs_outlast_the_first_timeout_still_elect_a_leader() {
    var cluster = RaftSim.of(3).started();
    cluster.voters().forEach(it -> it.syncTime = Duration.ofMillis(150));

    cluster.kill(cluster.leader());

    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void followers_that_were_cut_off_keep_their_leader_and_can_still_replace_it() {
    var cluster = RaftSim.of(3).started();
    int term = cluster.leader().status.term();
    for (var follower : cluster.followers()) {
      cluster.separate(follower);
      cluster.runMillis(1000);
      cluster.network.heal();
      cluster.runMillis(1000);
    }
    assertThat(cluster.leader().status.term()).isEqualTo(term);

    cluster.leader().crash();

    assertThat(cluster.settle()).isLessThan(SECOND);
  }

  @Test
  void an_exception_that_the_library_catches_is_logged_but_none_of_its_other_lines() {
    var cluster = RaftSim.of(3);
    LoggedFailures.LIBRARY.detachAndStopAllAppenders();
    LoggedFailures.LIBRARY.setLevel(null);
    cluster.started().runMillis(1000);
    var lines = LoggedFailures.warnings();
    LoggedFailures.LIBRARY.error("an error without an exception");
    var leader = cluster.leader();
    var follower = cluster.followers().getFirst().stored();
    var head =
        new RaftPacket.Head(follower.lineage().log(), leader.stored().id(), leader.status.term());
    // The library throws at the gap before this entry.
    var entry = new RaftEntry(1000, head.term(), ByteString.EMPTY, Optional.empty());
    var append =
        new RaftPacket.Append(
            head, follower.lastIndex(), follower.lastTerm(), 0, List.of(entry), 0, 1);

    for (int i = 0; i < 2; i++) {
      var frame =
          new Frame(Feature.NAMES, LogCodec.encode(new LogMessage.Raft(follower.id(), 0, append)));
      cluster.followers().getFirst().frames.onFrame(leader.self(), frame);
    }
    cluster.runMillis(100);

    assertThat(lines)
        .singleElement()
        .satisfies(
            it -> {
              assertThat(it.getFormattedMessage())
                  .contains("io.microraft", "AppendEntriesRequestHandler");
              assertThat(it.getThrowableProxy()).isNotNull();
            });
    assertThat(LoggedFailures.LIBRARY.isWarnEnabled()).isFalse();
    assertThat(LoggedFailures.LIBRARY.isAdditive()).isFalse();
  }

  @Test
  void the_library_keeps_a_level_that_the_application_has_set() {
    var cluster = RaftSim.of(3);
    LoggedFailures.LIBRARY.setLevel(Level.OFF);

    cluster.start("a");

    assertThat(LoggedFailures.LIBRARY.isErrorEnabled()).isFalse();
    LoggedFailures.LIBRARY.setLevel(Level.ERROR);
  }

  private static SimLogNode crashAfterSnapshot(RaftSim cluster, SimLogNode voter) {
    voter.afterRewrite = () -> voter.disk.failAfter(0);
    cluster.network.heal();
    cluster.await("stopped", () -> voter.status.disk().isEmpty());
    var restarted = cluster.restart(voter);
    cluster.await("started", () -> restarted.status.disk().isPresent());
    return restarted;
  }
}
