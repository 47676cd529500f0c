package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.log.internal.message.LogMessage.Raft;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters that are far from each other, but not sick. */
@ExtendWith(LoggedFailures.class)
class FarVotersTest {
  private static final int LARGE = 100_000;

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
  void a_large_entry_is_sent_once_while_its_reply_is_on_the_way() {
    var cluster = RaftSim.of(3).started();
    var copies = new AtomicInteger();
    cluster.delayMillis =
        it -> {
          copies.addAndGet(it.is(Raft.class) && it.frame().payload().size() > LARGE ? 1 : 0);
          return 120;
        };

    var _ = cluster.confirm(cluster.leader().write(LARGE, RaftSim.PATIENCE));

    assertThat(copies).as("for two followers").hasValue(2);
  }

  @Test
  void a_large_entry_is_sent_again_if_it_was_lost() {
    var cluster = RaftSim.of(3).started();
    var leader = cluster.leader();
    leader.fill = 1;
    var write = leader.write(LARGE, RaftSim.PATIENCE);
    cluster.runMillis(50);
    assertThat(write).isNotDone();

    leader.fill = 0;

    assertThat(cluster.confirm(write)).isLessThan(Duration.ofMillis(400));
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
