package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.message.RaftPacket;
import io.roster.node.log.internal.protocol.NextEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(LoggedFailures.class)
class LogLeaderTest {
  private static final Duration TWO_SECONDS = Duration.ofSeconds(2);
  private static final Duration AT_ONCE = Duration.ofMillis(50);

  private final RaftSim cluster = RaftSim.of(3).started();
  private final SimLogNode leader = cluster.leader();

  @ParameterizedTest
  @ValueSource(ints = {250, 450, 900, 5000})
  void a_leader_with_a_slow_disk_gives_way_and_delays_no_node_for_two_seconds(int millis) {
    leader.syncTime = Duration.ofMillis(millis);

    for (int i = 0; i < 10; i++) {
      assertThat(cluster.settle()).isLessThan(TWO_SECONDS);
      cluster.runMillis(600);
    }

    assertThat(cluster.settle()).isLessThan(AT_ONCE);
  }

  @Test
  void a_blocked_disk_is_named_and_its_node_still_writes_and_stops() {
    var stopped = new ArrayList<Boolean>();
    leader.beforeSync =
        () -> {
          leader.beforeSync = () -> {};
          // The simulation continues inside the sync.
          assertThat(cluster.settle()).isLessThan(TWO_SECONDS);
          var stop = leader.part.stop();
          cluster.runMillis(2001);
          assertThat(cluster.outsider().sees().troubles())
              .endsWith(leader.name + ": its disk is blocked");
          stopped.add(stop.getNow(true));
        };

    cluster.commit(1);

    assertThat(stopped).containsExactly(false);
  }

  @Test
  void a_blocked_disk_without_a_healthy_majority_fails_writes_promptly_and_is_named() {
    cluster.kill(cluster.followers().getFirst());
    var write = cluster.outsider().write();
    leader.beforeSync =
        () -> {
          leader.beforeSync = () -> {};
          cluster.runMillis(2200);
        };

    assertThat(cluster.outcome(write))
        .isInstanceOf(LogOutcome.Unknown.class)
        .asString()
        .contains(leader.name + ": its disk is blocked");
  }

  @Test
  void one_full_disk_is_tolerated_and_two_fail_writes_promptly_until_there_is_space() {
    leader.disk.setCapacity(0);
    assertThat(cluster.confirm(leader.write(500_000, TWO_SECONDS))).isLessThan(TWO_SECONDS);
    cluster.commit(RaftSim.SNAPSHOT);
    assertThat(cluster.leader()).isNotEqualTo(leader);

    cluster.voters().stream().filter(it -> !it.leads()).forEach(it -> it.disk.failAfter(0));
    var write = cluster.outsider().write();
    cluster.runMillis(2200);

    assertThat(write).isDone();
    assertThat(write.join())
        .isInstanceOf(LogOutcome.Unknown.class)
        .asString()
        .contains("its disk failed");
    leader.disk.setCapacity(Long.MAX_VALUE);
    cluster.voters().forEach(it -> it.disk.failAfter(Long.MAX_VALUE));
    cluster.recover();
  }

  @Test
  void voters_whose_disks_have_just_recovered_replace_a_silent_leader_in_time() {
    for (SimLogNode follower : cluster.followers()) {
      follower.disk.failAfter(0);
      cluster.commit(1);
      cluster.runMillis(100);
      follower.disk.failAfter(Long.MAX_VALUE);
      cluster.runMillis(3000);
    }

    leader.crash();

    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void a_sick_leader_hands_over_unless_all_are_sick() {
    leader.part.giveWay(true);
    assertThat(cluster.settle()).isLessThan(AT_ONCE);
    assertThat(cluster.leader()).isNotEqualTo(leader);

    cluster.voters().forEach(it -> it.part.giveWay(true));
    cluster.runMillis(1000);
    int term = cluster.leader().status.term();
    cluster.runMillis(4000);
    assertThat(cluster.leader().status.term()).isEqualTo(term);
  }

  @Test
  void the_others_replace_a_leader_that_has_not_learned_that_it_is_set_aside() {
    cluster.followers().forEach(it -> it.part.setAside(Set.of(leader.name)));

    cluster.runMillis(1000);

    assertThat(cluster.settle()).isLessThan(AT_ONCE);
    assertThat(cluster.leader()).isNotEqualTo(leader);
  }

  @Test
  void a_leader_that_is_set_aside_stays_if_the_others_are_no_majority() {
    var others = cluster.followers();
    others.getFirst().crash();
    cluster.runMillis(2000);
    others.getLast().part.setAside(Set.of(leader.name));

    cluster.runMillis(3000);

    assertThat(cluster.settle()).isLessThan(AT_ONCE);
    assertThat(cluster.leader()).isEqualTo(leader);
  }

  @Test
  void a_leader_that_is_set_aside_still_seats_a_voter_that_has_lost_its_disk() {
    var others = cluster.followers();
    others.getFirst().crash();
    var replaced = cluster.start(others.getFirst().name, new SimFolder());
    Stream.of(replaced, others.getLast()).forEach(it -> it.part.setAside(Set.of(leader.name)));

    cluster.runMillis(3000);

    cluster.recover();
  }

  @Test
  void no_leader_hands_over_to_a_voter_that_has_not_learned_that_it_is_set_aside() {
    for (int i = 0; i < 4; i++) {
      var five = RaftSim.of(5).started();
      var first = five.leader();
      var sick = five.followers().get(i);
      five.voters().stream()
          .filter(it -> !it.equals(sick))
          .forEach(it -> it.part.setAside(Set.of(sick.name)));

      first.part.giveWay(true);

      assertThat(five.settle()).isLessThan(AT_ONCE);
      assertThat(five.leader()).isNotIn(first, sick);
    }
  }

  @Test
  void a_leader_that_is_set_aside_still_exposes_a_restored_backup() {
    var voter = cluster.followers().getFirst();
    var id = voter.status.disk().orElseThrow().id();
    var backup = voter.disk.copy();
    cluster.confirm(leader.write());
    cluster.runMillis(200);
    voter.crash();

    var restored = cluster.start(voter.name, backup);
    restored.part.setAside(Set.of(leader.name));
    cluster.runMillis(2000);

    assertThat(restored.status.disk().orElseThrow().id()).isNotEqualTo(id);
  }

  @Test
  void a_stopping_leader_hands_over_and_unlocks_its_folder() throws IOException {
    var stopped = leader.part.stop();

    assertThat(cluster.settle()).isLessThan(AT_ONCE);
    assertThat(stopped).isCompletedWithValue(true);
    leader.disk.lock().close();
  }

  @Test
  void a_closed_link_to_the_leader_starts_the_election() {
    cluster.kill(leader);

    assertThat(cluster.settle()).isLessThan(Duration.ofMillis(200));
  }

  @Test
  void jumps_of_the_clock_count_as_time_and_cause_no_election() {
    cluster.dueNanos = Long.MAX_VALUE - 1;
    int term = leader.status.term();

    IntStream.range(0, 10).forEach(_ -> pauseAll(1100));

    assertThat(cluster.leader().status.term()).isEqualTo(term);
    assertThat(Duration.ofNanos(cluster.logNanos)).isGreaterThan(Duration.ofSeconds(11));
  }

  @Test
  void outages_use_up_no_time_and_elections_do_not_restart_it() {
    cluster.dueNanos = Long.MAX_VALUE - 1;
    pauseAll(60_000);
    cluster.voters().forEach(cluster::kill);
    cluster.runMillis(60_000);
    cluster.voters().forEach(cluster::restart);
    cluster.settle();
    long before = cluster.logNanos;
    assertThat(Duration.ofNanos(before)).isLessThan(TWO_SECONDS);

    for (int i = 0; i < 10; i++) {
      cluster.restart(cluster.leader());
      cluster.runMillis(1000);
    }

    assertThat(Duration.ofNanos(cluster.logNanos - before))
        .isBetween(Duration.ofSeconds(6), Duration.ofSeconds(10));
  }

  @Test
  void an_idle_log_writes_nothing_and_concurrent_commands_share_a_sync() {
    long before = leader.disk.syncs();
    cluster.runMillis(3000);

    Stream.generate(cluster.outsider()::write).limit(800).toList().forEach(cluster::confirm);

    assertThat(leader.disk.syncs()).isEqualTo(before + 1);
  }

  @Test
  void writers_that_wait_for_each_reply_all_share_a_sync() {
    cluster.voters().forEach(it -> it.syncTime = Duration.ofMillis(4));
    var written = new AtomicInteger();
    for (int i = 0; i < 12; i++) {
      keepWriting(cluster.voters().get(i % 3), written);
      cluster.runMillis(1);
    }
    cluster.await("the groups have formed", () -> written.get() > 120);
    long before = leader.disk.syncs();

    cluster.await("40 more rounds", () -> written.get() > 600);

    assertThat(leader.disk.syncs() - before).isLessThan(60);
  }

  private void keepWriting(SimLogNode node, AtomicInteger written) {
    var pause = Duration.ofNanos(100_000L * (1 + written.incrementAndGet() % 7));
    var _ =
        node.write()
            .thenRun(() -> cluster.simulation.after(pause, () -> keepWriting(node, written)));
  }

  @Test
  void a_writer_waits_only_briefly_and_once_for_a_group_that_has_left() {
    cluster.voters().forEach(it -> it.syncTime = Duration.ofMillis(4));
    for (int i = 0; i < 2; i++) {
      Stream.generate(cluster.outsider()::write).limit(4).toList().forEach(cluster::confirm);
    }

    assertThat(cluster.confirm(cluster.outsider().write()))
        .isBetween(Duration.ofMillis(8), Duration.ofMillis(20));
    assertThat(cluster.confirm(cluster.outsider().write())).isLessThan(Duration.ofMillis(8));
  }

  @Test
  void followers_learn_of_a_commit_with_the_next_entry_or_soon_after() {
    var appends = new ArrayList<RaftSim.Packet>();
    cluster.runMillis(30);
    var _ = cluster.stall(it -> it.is(RaftPacket.Append.class) && !appends.add(it));
    for (int i = 0; i < 10; i++) {
      cluster.commit(1);
      cluster.runMillis(3);
    }
    assertThat(appends.size()).isEqualTo(20);

    cluster.runMillis(20);
    assertThat(appends.size()).isEqualTo(22);
  }

  @Test
  void a_batch_waits_only_briefly_for_another_that_never_comes() {
    var write = new CompletableFuture<LogOutcome>();
    leader.viewThread.execute(
        () -> {
          leader.part.log().barrier(TWO_SECONDS, write::complete);
          leader.part.log().shareCommit(() -> {});
        });

    assertThat(cluster.confirm(write)).isBetween(NextEntry.LINGER, NextEntry.LINGER.plusMillis(2));
  }

  @Test
  void every_node_sees_the_leader_and_the_lag() {
    var behind = cluster.followers().getFirst();
    cluster.runMillis(100);
    behind.crash();
    cluster.commit(7);
    cluster.runMillis(2000);

    assertThat(cluster.outsider().sees().leader()).contains(leader.name);
    assertThat(cluster.outsider().sees().voters())
        .contains(new LogStatus.Seat(behind.name, LogStatus.Role.ABSENT, 7, "", false, false, 0));
  }

  private void pauseAll(int millis) {
    var paused = cluster.nodes.values().stream().map(SimLogNode::pause).toList();
    cluster.runMillis(millis);
    paused.forEach(Runnable::run);
    cluster.runMillis(10);
  }
}
