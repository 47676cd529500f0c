package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A machine with room for four members and without extra probes. */
class LimitedMachineTest extends OneMachine {

  private static final Member THIRD = member("third", 1, 0);
  private static final Member FOURTH = member("fourth", 1, 0);

  LimitedMachineTest() {
    super(GossipOptions.lan().withMembersMax(4).without(Extension.LOOK_AROUND));
  }

  @Test
  void a_full_table_rejects_new_members_but_updates_known_ones() {
    List.of(PEER, OTHER, THIRD, FOURTH).forEach(this::join);
    packet(PEER, ping(), new Rumor.Refuted(FOURTH.id(), 3, 0));
    packet(PEER, ping(), new Rumor.Told(member("other", 2, 0)));

    assertThat(swim.members())
        .extracting(Member::id)
        .containsExactly(member("other", 2, 0).id(), PEER.id(), SELF.id(), THIRD.id());
  }

  @Test
  void a_failure_triggers_no_extra_probes() {
    List.of(PEER, OTHER, THIRD).forEach(this::join);

    var effects = new ArrayList<>(step(new GossipInput.Check(PEER.id().name())));
    long until = now + GossipOptions.lan().probeInterval().toNanos() * 10;
    while (swim.wakeNanos() < until) {
      now = Math.max(now, swim.wakeNanos());
      effects.addAll(tick());
    }

    // The others get only ping requests, because routine probing has not started.
    for (Member other : List.of(OTHER, THIRD)) {
      assertThat(bodies(sentTo(effects, other), Packet.PingRequest.class)).isNotEmpty();
      assertThat(bodies(sentTo(effects, other), Packet.Ping.class)).isEmpty();
    }
  }
}
