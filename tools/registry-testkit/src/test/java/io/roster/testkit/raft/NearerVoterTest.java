package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.log.internal.message.LogMessage.Piece;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One of five voters is nearer to a majority than the leader. */
@ExtendWith(LoggedFailures.class)
class NearerVoterTest {
  private final RaftSim cluster = RaftSim.of(5).started();
  private final SimLogNode leader = cluster.leader();
  private final SimLogNode hub = cluster.followers().getFirst();
  private final int term = leader.status.term();

  @Test
  void a_slow_disk_causes_no_series_of_elections_in_an_idle_log() {
    spread(30);
    hub.syncTime = Duration.ofMillis(300);
    cluster.runMillis(60_000);
    assertThat(elections()).isLessThanOrEqualTo(4);
  }

  @Test
  void a_disk_that_is_almost_slow_does_not_attract_the_leadership() {
    spread(30);
    hub.syncTime = Duration.ofMillis(150);
    assertThat(slowestMillis(60)).isLessThan(300);
  }

  @Test
  void a_voter_that_is_often_sick_does_not_take_over_each_time() {
    spread(30);
    for (int i = 0; i < 8; i++) {
      hub.part.giveWay(i % 2 == 0);
      cluster.runMillis(10_000);
    }
    assertThat(elections()).isZero();
  }

  @Test
  void writes_do_not_wait_for_a_voter_that_fetches_a_snapshot() {
    cluster.kill(hub);
    cluster.commit(100);
    var arrive = cluster.stall(it -> it.is(Piece.class) && it.to().name.equals(hub.name));
    var restarted = cluster.restart(hub);
    spread(30);
    assertThat(slowestMillis(40)).isLessThan(300);
    arrive.run();
    cluster.await("it leads", restarted::leads);
  }

  @Test
  void voters_with_failed_disks_do_not_count_toward_a_majority() {
    var others = cluster.followers();
    var places = Map.of(leader, 60, cluster.outsider(), 60, others.getLast(), 110);
    cluster.delayMillis =
        it -> Math.abs(places.getOrDefault(it.from(), 0) - places.getOrDefault(it.to(), 0));
    others.subList(1, 3).forEach(it -> it.disk.failAfter(0));
    cluster.commit(60);
    assertThat(slowestMillis(5)).isLessThan(150);
  }

  @Test
  void a_hand_over_with_a_round_trip_of_200_ms_takes_one_election() {
    spread(100);
    cluster.commit(20);
    assertThat(elections()).isOne();
  }

  private void spread(int millis) {
    cluster.delayMillis =
        it ->
            it.from().name.equals(hub.name) || it.to().name.equals(hub.name) ? millis : 2 * millis;
  }

  private int elections() {
    return leader.status.term() - term;
  }

  private long slowestMillis(int writes) {
    long slowest = 0;
    for (int i = 0; i < writes; i++) {
      slowest = Math.max(slowest, cluster.confirm(cluster.outsider().write()).toMillis());
    }
    return slowest;
  }
}
