package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.wire.Packet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class GossipCountersTest {

  private static final Member MEMBER =
      new Member(
          new NodeId(new NodeName("a"), 1),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
          MemberState.ALIVE,
          1,
          NodeMetadata.PLAIN);

  private final GossipCounters counters = new GossipCounters();

  @Test
  void pings_are_counted_and_acks_are_not() {
    counters.sent(new Packet.Ping(1, new Packet.AnyNode()));
    counters.sent(new Packet.Ack(1, MEMBER.id()));
    counters.sent(new Packet.RumorsOnly());

    assertThat(counters.detection()).isEqualTo(new GossipStats.Detection(1, 0, 0, 0));
  }

  @Test
  void each_event_type_has_its_own_counter() {
    for (var event :
        new MemberEvent[] {
          new MemberEvent.Up(MEMBER),
          new MemberEvent.Updated(MEMBER),
          new MemberEvent.Suspected(MEMBER),
          new MemberEvent.Refuted(MEMBER),
          new MemberEvent.Suspected(MEMBER),
          new MemberEvent.Suspected(MEMBER),
          new MemberEvent.Refuted(MEMBER),
          new MemberEvent.Down(MEMBER)
        }) {
      counters.onEvent(event);
    }

    assertThat(counters.detection()).isEqualTo(new GossipStats.Detection(0, 3, 2, 1));
  }
}
