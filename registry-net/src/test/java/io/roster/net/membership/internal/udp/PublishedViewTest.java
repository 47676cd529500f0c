package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.internal.swim.Swim;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class PublishedViewTest {

  private static final Member PEER = member("b", 2);

  private final Swim swim =
      new Swim(
          member("a", 1),
          GossipOptions.lan().withForgetAfter(Duration.ofMinutes(1)),
          RandomGeneratorFactory.of("L64X128MixRandom").create(1));
  private final PublishedView view = new PublishedView(swim);
  private long now = 1_000_000_000L;

  @Test
  void the_initial_view_contains_this_node() {
    assertThat(view.members()).containsExactly(swim.self());
  }

  @Test
  void the_view_follows_a_member_from_join_to_expiry() {
    step(new GossipInput.Start(List.of()));
    var news = new Packet(PEER.id(), new Packet.RumorsOnly(), List.of(new Rumor.Told(PEER)));
    step(new GossipInput.Received(PEER.gossipAddress(), news));
    assertThat(view.member(PEER.id().name())).contains(PEER);

    awaitState(MemberState.SUSPECT);
    awaitState(MemberState.DEAD);
    while (swim.member(PEER.id().name()).isPresent()) {
      wake();
    }

    assertThat(view.members()).containsExactly(swim.self());
  }

  @Test
  void the_view_shows_local_metadata_changes() {
    step(new GossipInput.Publish(NodeMetadata.PLAIN.withWeight(7)));

    assertThat(view.members()).extracting(each -> each.metadata().weight()).containsExactly(7);
  }

  private void awaitState(MemberState state) {
    while (swim.member(PEER.id().name()).orElseThrow().state() != state) {
      wake();
    }
    assertThat(view.member(PEER.id().name())).map(Member::state).contains(state);
  }

  private void wake() {
    now = Math.max(now, swim.wakeNanos());
    perform(view.tick(now));
  }

  private void step(GossipInput input) {
    perform(view.handle(input, now));
  }

  private void perform(List<GossipEffect> effects) {
    for (var effect : effects) {
      if (effect instanceof GossipEffect.Echo(long sequence)) {
        // The machine needs its self-ping before it suspects a member.
        var own = new Packet.Ping(sequence, new Packet.Named(swim.self().id().name()));
        view.handle(
            new GossipInput.Received(
                swim.self().gossipAddress(), new Packet(swim.self().id(), own, List.of())),
            now);
      }
    }

    assertThat(view.members()).isEqualTo(swim.members());
  }

  private static Member member(String name, int port) {
    return new Member(
        new NodeId(new NodeName(name), 1),
        GossipNodes.loopback(port),
        MemberState.ALIVE,
        0,
        NodeMetadata.PLAIN);
  }
}
