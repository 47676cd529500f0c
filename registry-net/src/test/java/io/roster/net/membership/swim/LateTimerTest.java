package io.roster.net.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.MemberState;
import java.time.Duration;
import org.junit.jupiter.api.DisplayNameGeneration;
import org.junit.jupiter.api.DisplayNameGenerator;
import org.junit.jupiter.api.Test;

@DisplayNameGeneration(DisplayNameGenerator.ReplaceUnderscores.class)
class LateTimerTest extends OneMachine {

  @Test
  void a_stall_below_the_pause_tolerance_does_not_use_up_the_time_of_a_probe() {
    packet(PEER, new Packet.News(), new Rumor.Told(PEER));
    step(new Input.Check(PEER.id().name()));

    wakeAfter(195);
    wakeAfter(100);
    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);

    wakeAfter(20);
    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
  }

  private void wakeAfter(long millis) {
    now += Duration.ofMillis(millis).toNanos();
    step(new Input.Wake());
  }
}
