package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.sim.LinkQuality;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Large states, many nodes and slow machines. Other users of Raft have reported most cases. */
@ExtendWith(LoggedFailures.class)
class LogLoadTest {
  private final RaftSim cluster = RaftSim.of(3);

  /** As in etcd-io/etcd#13913. */
  @ParameterizedTest
  @ValueSource(ints = {750, 7500})
  void a_long_snapshot_delays_no_command_and_causes_no_election(int millis) {
    cluster.snapshotEntries = 100;
    cluster.started();
    Stream.generate(cluster.outsider()::write).limit(millis / 5).toList().forEach(cluster::confirm);
    cluster.voters().forEach(it -> it.chunkTime = Duration.ofMillis(5));
    int term = cluster.leader().status.term();

    for (int i = 0; i < 190; i++) {
      assertThat(cluster.confirm(cluster.outsider().write())).isLessThan(Duration.ofMillis(50));
      cluster.runMillis(100);
    }

    assertThat(cluster.leader().status.term()).isEqualTo(term);
    assertThat(cluster.voters()).allMatch(it -> it.stored().snapshotIndex() == 100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c", "ab", "bc", "ac", "abc"})
  void voters_that_are_busy_for_seconds_keep_their_leader(String busy) {
    var leader = cluster.started().leader();
    int term = leader.status.term();

    RaftSim.names(busy)
        .forEach(it -> cluster.node(it.value()).voterThread.spend(Duration.ofMillis(2800)));
    var write = cluster.outsider().write();
    for (int i = 0; i < 40; i++) {
      cluster.runMillis(100);
      assertThat(cluster.nodes.values())
          .allSatisfy(it -> assertThat(it.sees().leader()).contains(leader.name));
    }

    cluster.confirm(write);
    assertThat(cluster.leader().status.term()).isEqualTo(term);
  }

  @Test
  void a_leader_whose_thread_is_stuck_is_replaced() {
    cluster.started().leader().voterThread.spend(Duration.ofMinutes(1));

    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(4));
  }

  /** As in hashicorp/raft#212. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void a_voter_far_behind_catches_up_although_leaders_change_and_writes_continue(int size) {
    var behind = cluster.started().followers().getFirst();
    cluster.separate(behind);
    IntStream.range(0, size)
        .forEach(_ -> cluster.confirm(cluster.outsider().write(400_000, RaftSim.PATIENCE)));
    cluster.commit(2 * RaftSim.SNAPSHOT);
    cluster.network.behave(new LinkQuality(Duration.ofMillis(50), Duration.ZERO, 0, 0, 1));
    cluster.network.heal();

    for (int i = 0; i < 10; i++) {
      var leader = cluster.leader();
      cluster.voters().forEach(it -> it.part.giveWay(it.equals(leader)));
      cluster.commit(1);
      cluster.runMillis(300);
    }

    assertThat(behind.stored().lastIndex())
        .isGreaterThan(cluster.leader().stored().lastIndex() - 5);
  }

  /** As in etcd-io/etcd#8935 and #8964. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void a_disk_too_small_for_the_snapshot_keeps_no_part_of_it_and_recovers(int size) {
    var full = cluster.started().followers().getFirst();
    var id = full.stored().id();
    cluster.separate(full);
    IntStream.range(0, size)
        .forEach(_ -> cluster.confirm(cluster.outsider().write(100_000, RaftSim.PATIENCE)));
    cluster.commit(RaftSim.SNAPSHOT);
    long used = full.disk.usedBytes();
    full.disk.setCapacity(used + 50_000L * size);
    cluster.network.heal();
    cluster.runMillis(7000);

    assertThat(cluster.outsider().sees().troubles()).contains("No space");
    assertThat(full.disk.usedBytes()).isEqualTo(used);
    full.disk.setCapacity(Long.MAX_VALUE);
    cluster.recover();
    cluster.leader().crash();
    cluster.runMillis(11_000);
    cluster.settle();
    assertThat(full.stored().id()).isEqualTo(id);
  }

  /** As in etcd-io/etcd#7617. A command may be {@code Unknown} after two seconds. */
  @ParameterizedTest
  @ValueSource(ints = {70, 300, 700, 950})
  void voters_whose_disks_are_all_slow_elect_a_leader_and_commit(int millis) {
    cluster.started().voters().forEach(it -> it.syncTime = Duration.ofMillis(millis));
    cluster.restart(cluster.leader()).syncTime = Duration.ofMillis(millis);
    int before = cluster.outsider().view.items.size();

    for (int i = 0; i < 30; i++) {
      var _ = cluster.outsider().write();
      cluster.runMillis(3 * millis);
    }

    assertThat(cluster.outsider().view.items).hasSizeGreaterThan(before + 15);
  }

  /** As in etcd-io/etcd#7970. */
  @ParameterizedTest
  @ValueSource(ints = {4, 40})
  void syncs_of_seconds_on_all_voters_cause_no_founding_and_no_lasting_delay(int seconds) {
    cluster.started().voters().forEach(it -> it.syncTime = Duration.ofSeconds(seconds));
    var _ = cluster.outsider().write();
    cluster.runMillis(5000 * seconds);

    cluster.voters().forEach(it -> it.syncTime = Duration.ZERO);
    cluster.runMillis(2000 * seconds);

    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(2));
    assertThat(cluster.foundings).containsExactly(false);
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 700, 1500})
  void commands_succeed_although_each_node_pauses_again_and_again(int millis) {
    cluster.started().nodes.values().forEach(it -> stutter(it, millis));

    var waits = Stream.generate(cluster::settle).limit(30).toList();

    assertThat(Collections.max(waits)).isLessThan(Duration.ofMillis(6L * millis));
  }

  @Test
  void a_hundred_nodes_share_commits_and_follow_a_failover_without_a_snapshot() {
    cluster.started();
    IntStream.range(4, 100).forEach(it -> cluster.start("n" + it));
    cluster.settle();
    long syncs = cluster.leader().disk.syncs();

    assertThat(cluster.settle()).isLessThan(Duration.ofMillis(50));
    assertThat(cluster.leader().disk.syncs() - syncs).isLessThan(10);

    cluster.leader().crash();
    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(1));
    assertThat(cluster.nodes.values()).hasSize(100).allMatch(it -> it.view.restores == 1);
  }

  /** The node runs for a fifth of the time. */
  private void stutter(SimLogNode node, int millis) {
    var random = cluster.simulation.random();
    var pause = Duration.ofMillis(random.nextInt(millis));
    cluster.simulation.after(pause, node.pause());
    cluster.simulation.after(
        pause.plusMillis(random.nextInt(1, millis / 4)), () -> stutter(node, millis));
  }
}
