package io.roster.node.log.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage.Pong;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoterDistancesTest {
  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final long NOW_NANOS = 1_000;

  @Test
  void a_reply_with_the_clock_of_an_earlier_run_gives_no_negative_round_trip() {
    var distances = new VoterDistances(A, () -> NOW_NANOS, (_, _) -> {});

    distances.ping(List.of(A, B, C), 0, /* givesWay= */ false);
    distances.receive(B, new Pong(NOW_NANOS + 500, 0));
    distances.receive(C, new Pong(NOW_NANOS - 30, 0));
    distances.ping(List.of(A, B, C), 0, /* givesWay= */ false);

    assertThat(distances.tripNanos()).isEqualTo(30);
  }
}
