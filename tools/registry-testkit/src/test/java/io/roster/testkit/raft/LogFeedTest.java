package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Changes;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.internal.protocol.LogFeed;
import io.roster.node.log.wire.LogCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LoggedFailures.class)
class LogFeedTest {
  private static final int LARGE = ReplicatedLog.ITEM_BYTES_MAX;

  private final RaftSim cluster = RaftSim.of(3).started();
  private final SimLogNode outsider = cluster.outsider();

  @Test
  void a_node_that_cannot_reach_the_leader_uses_another_voter_without_a_snapshot() {
    cluster.network.cut(outsider.name, cluster.leader().name);

    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(2));
    assertThat(outsider.view.restores).isOne();
  }

  @Test
  void commands_without_changes_reach_no_other_view_and_snapshots_bound_their_bytes() {
    for (int i = 0; i < 9; i++) {
      cluster.confirm(cluster.leader().propose(Ledger.bytes(-1, LARGE)));
    }

    assertThat(outsider.receivedBytes).isLessThan(10_000);
    assertThat(cluster.leader().disk.usedBytes()).isLessThan(4L * LARGE);
  }

  @Test
  void in_a_long_run_of_commits_a_node_that_proposes_nothing_gets_their_changes_together() {
    List<Changes> feed = feedOf(outsider);
    var start = cluster.simulation.now();

    IntStream.range(0, 500).forEach(_ -> cluster.confirm(cluster.leader().write()));
    cluster.runMillis(15);

    long paces = cluster.simulation.now().minus(start).dividedBy(LogFeed.PACE);
    assertThat(feed.subList(0, 50)).allMatch(it -> it.changes().size() == 1);
    assertThat(feed.size()).isLessThan(400).isLessThanOrEqualTo(52 + (int) paces);
    assertThat(outsider.view.items).isEqualTo(cluster.leader().view.items);
  }

  @Test
  void a_node_that_proposes_now_and_then_gets_each_change_at_once() {
    List<Changes> feed = feedOf(outsider);

    for (int i = 0; i < 500; i++) {
      cluster.confirm((i % 40 == 0 ? outsider : cluster.leader()).write());
    }

    assertThat(feed).hasSizeGreaterThan(490).allMatch(it -> it.changes().size() == 1);
  }

  /** The messages with changes that are sent to this node from now on. */
  private List<Changes> feedOf(SimLogNode node) {
    var feed = new ArrayList<Changes>();
    cluster.snapshotEntries = 10_000; // A snapshot can end a subscription.
    cluster.voters().forEach(cluster::restart);
    cluster.recover();
    cluster.runMillis(1000);
    cluster.delayMillis =
        packet -> {
          if (packet.to().equals(node)
              && packet.message() instanceof Changes it
              && !it.changes().isEmpty()) {
            feed.add(it);
          }
          return 0;
        };
    return feed;
  }

  @Test
  void a_paused_node_gets_one_window_and_later_a_snapshot_in_pieces() {
    var voter = cluster.followers().getFirst();
    voter.crash();
    var resume = outsider.pause();
    for (int i = 0; i < 3 * RaftSim.SNAPSHOT; i++) {
      cluster.confirm(cluster.leader().write(i < 4 ? LARGE / 2 : Long.BYTES, RaftSim.PATIENCE));
    }
    assertThat(outsider.receivedBytes).isBetween((long) LARGE, LARGE + 10_000L);

    resume.run();
    cluster.restart(voter);
    cluster.leader().crash();
    cluster.settle();

    assertThat(outsider.view.restores).isEqualTo(2);
  }

  @Test
  void a_follower_catches_up_in_frames_of_bounded_size() {
    var voter = cluster.followers().getFirst();
    voter.crash();
    IntStream.range(0, 3).forEach(_ -> cluster.confirm(outsider.propose(Ledger.bytes(-1, LARGE))));
    cluster.stall(it -> it.frame().payload().size() > 2 * LARGE);

    cluster.followers().getLast().crash();
    cluster.restart(voter);

    assertThat(cluster.settle()).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void a_command_whose_reply_is_late_is_applied_once() {
    int before = outsider.view.items.size();
    var resume = cluster.stall(it -> it.is(Changes.class));
    var write = outsider.write();
    cluster.runMillis(1000);
    cluster.voters().forEach(cluster::restart);
    resume.run();

    cluster.confirm(write);

    assertThat(outsider.view.items).hasSize(before + 1);
  }

  @Test
  void a_leader_that_is_cut_off_passes_no_barrier() {
    var former = cluster.leader();
    cluster.separate(former);

    assertThat(cluster.outcome(former.read())).isInstanceOf(LogOutcome.Unknown.class);
  }

  @Test
  void a_large_frame_waits_while_the_link_is_filling() {
    outsider.fill = 0.3;
    cluster.commit(1);
    var large = outsider.write(5000, RaftSim.PATIENCE);
    cluster.runMillis(1000);
    assertThat(large).isNotDone();

    outsider.fill = 0;
    cluster.confirm(large);
  }

  @Test
  void too_large_and_too_many_commands_are_refused() {
    var command = Ledger.bytes(-1, LARGE);
    var tooLarge = outsider.propose(command.concat(command));
    var many = Stream.generate(() -> outsider.propose(command)).limit(32).toList();

    assertThat(cluster.outcome(tooLarge))
        .isEqualTo(new LogOutcome.Refused("the command is larger than 512 KiB"));
    assertThat(cluster.outcome(many.getLast()))
        .isEqualTo(new LogOutcome.Refused("16 MiB of commands wait for the voters"));
    assertThat(many.get(30)).isNotDone();
  }

  @Test
  void the_last_batches_of_1024_nodes_are_remembered() {
    var applied = new AppliedLog(new Ledger(cluster, () -> {}), LogSnapshot.NONE);
    LongConsumer propose =
        node -> {
          var batch =
              new Batch(new NodeId(outsider.name, node), 1, List.of(Ledger.bytes(1, Long.BYTES)));
          applied.apply(LogCodec.STEPS.encode(new LogStep(0, List.of(batch))), _ -> {}, _ -> {});
        };
    LongStream.rangeClosed(1, 1025).forEach(propose);

    propose.accept(2);
    assertThat(applied.position()).isEqualTo(1025);
    propose.accept(1);
    assertThat(applied.position()).isEqualTo(1026);
  }

  @Test
  void the_largest_replies_and_changes_fit_the_lowest_frame_limit() {
    cluster.replyBytes = 8192;
    var sizes = new ArrayList<Integer>();
    cluster.stall(it -> !sizes.add(it.frame().payload().size()));

    IntStream.rangeClosed(1, 1000)
        .mapToObj(it -> outsider.write(it == 1000 ? LARGE : 190, RaftSim.PATIENCE))
        .toList()
        .forEach(cluster::confirm);

    assertThat(Collections.max(sizes)).isBetween(6 << 20, (8 << 20) - 2 * LARGE);
  }
}
