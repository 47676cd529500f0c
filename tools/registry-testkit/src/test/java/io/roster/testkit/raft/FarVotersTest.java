package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters that are far from each other, but not sick. */
@ExtendWith(LoggedFailures.class)
class FarVotersTest {

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {3, 5})
  void a_leader_in_a_far_minority_hands_over_to_the_majority_once(int voters) {
    var cluster = RaftSim.of(voters).started();
    var far = List.of(cluster.leader(), cluster.followers().getFirst()).subList(0, voters / 2);
    int term = cluster.leader().status.term();

    cluster.delayMillis = it -> far.contains(it.from()) == far.contains(it.to()) ? 0 : 60;
    cluster.runMillis(5_000);

    assertThat(cluster.confirm(cluster.outsider().write())).isLessThan(Duration.ofMillis(60));
    cluster.runMillis(20_000);
    assertThat(cluster.leader().status.term()).isEqualTo(term + 1);
  }

  @Test
  void a_leader_stays_if_the_others_are_almost_as_far_from_each_other() {
    var cluster = RaftSim.of(3).started();
    var leader = cluster.leader();
    int term = leader.status.term();
    cluster.runMillis(5_000);

    cluster.delayMillis = it -> it.from().equals(leader) || it.to().equals(leader) ? 75 : 60;
    cluster.runMillis(20_000);

    assertThat(cluster.leader().status.term()).isEqualTo(term);
  }
}
