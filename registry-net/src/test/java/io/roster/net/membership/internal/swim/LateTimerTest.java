package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateTimerTest extends OneMachine {

  @Test
  void a_stall_below_the_pause_tolerance_does_not_use_up_the_time_of_a_probe() {
    packet(PEER, new Packet.RumorsOnly(), new Rumor.Told(PEER));
    step(new GossipInput.Check(PEER.id().name()));

    wakeAfter(195);
    wakeAfter(100);
    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);

    wakeAfter(20);
    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
  }

  private void wakeAfter(long millis) {
    now += Duration.ofMillis(millis).toNanos();
    tick();
  }

  @Test
  void a_node_that_is_behind_in_reading_its_socket_opens_no_streams_for_probes() {
    packet(PEER, new Packet.RumorsOnly(), new Rumor.Told(PEER));
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));
    echo(echoes.getFirst());

    // The first late probe sends the echo that does not come back.
    assertThat(probeStreamsWithin(Duration.ofSeconds(5))).isEqualTo(1);
    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);
  }

  private long probeStreamsWithin(Duration time) {
    var opened = new ArrayList<GossipEffect.Open>();
    for (long end = now + time.toNanos(); now < end; ) {
      now = Math.max(now, swim.wakeNanos());
      opened.addAll(opens(tick()));
    }
    return opened.stream().filter(open -> open.first() instanceof StreamMessage.Probe).count();
  }
}
