package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeRetriesTest extends OneMachine {

  @Test
  void a_ping_is_repeated_until_it_is_acknowledged() {
    join(PEER);
    join(OTHER);

    var probe = firstPing(OTHER, step(new GossipInput.Check(OTHER.id().name())));
    now = swim.wakeNanos();
    var again = tick();
    var answered = pingsTo(OTHER, packet(OTHER, new Packet.Ack(probe.sequence(), OTHER.id())));
    var unanswered = pingsTo(PEER, step(new GossipInput.Check(PEER.id().name())));

    assertThat(sentTo(again, OTHER)).hasSize(1);
    assertThat(firstPing(OTHER, again).addressee()).isEqualTo(probe.addressee());
    assertThat(answered).isEmpty();
    assertThat(unanswered)
        .extracting(Packet::body)
        .doesNotHaveDuplicates()
        .hasSize(1 + GossipOptions.lan().probeRepeats());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_round_trip_is_measured_from_the_acknowledged_ping(boolean toTheRepeat) {
    join(OTHER);
    long askedAt = now;
    var first = firstPing(OTHER, step(new GossipInput.Check(OTHER.id().name())));
    now = swim.wakeNanos();
    var again = firstPing(OTHER, tick());
    long gap = now - askedAt;
    now += 1_000_000;

    packet(OTHER, new Packet.Ack((toTheRepeat ? again : first).sequence(), OTHER.id()));

    assertThat(swim.roundTrip(OTHER.id().name()))
        .contains(Duration.ofNanos(1_000_000 + (toTheRepeat ? 0 : gap)));
  }

  @Test
  void an_ack_ends_the_probe_and_its_timers() {
    join(OTHER);
    long before = swim.wakeNanos();

    var probe = firstPing(OTHER, step(new GossipInput.Check(OTHER.id().name())));
    for (int repeat = 1; repeat <= 2; repeat++) {
      now = swim.wakeNanos();
      assertThat(sentTo(tick(), OTHER)).hasSize(1);
    }
    var answered = packet(OTHER, new Packet.Ack(probe.sequence(), OTHER.id()));

    assertThat(swim.wakeNanos()).isEqualTo(before);
    assertThat(pingsTo(OTHER, answered)).isEmpty();
  }

  @Test
  void the_first_self_ping_is_retried_without_a_failed_probe() {
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));

    for (int wake = 0; wake < 5; wake++) {
      now = swim.wakeNanos();
      tick().forEach(effect -> noteEcho(effect, echoes));
    }

    assertThat(echoes).hasSizeGreaterThan(1);
  }

  @Test
  void a_second_stream_is_opened_at_the_probe_timeout() {
    join(PEER);
    long lateAt = now + GossipOptions.lan().probeTimeout().toNanos() * (swim.localHealth() + 1);
    var first = step(new GossipInput.Check(PEER.id().name()));
    var before = new ArrayList<GossipEffect>();
    while (swim.wakeNanos() < lateAt) {
      now = swim.wakeNanos();
      before.addAll(tick());
    }
    assertThat(opens(before)).isEmpty();

    now = lateAt;
    var beside = tick();
    var answered = packet(PEER, new Packet.Ack(firstPing(PEER, first).sequence(), PEER.id()));

    assertThat(opens(beside))
        .extracting(GossipEffect.Open::to)
        .containsExactly(PEER.gossipAddress());
    assertThat(beside).doesNotHaveAnyElementsOfTypes(GossipEffect.Close.class);
    assertThat(answered)
        .contains(
            new GossipEffect.Close(opens(first).getFirst().stream()),
            new GossipEffect.Close(opens(beside).getFirst().stream()));
  }

  @Test
  void a_closed_port_confirms_a_death_reported_during_a_probe() {
    join(PEER);
    join(OTHER);
    var probed = packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    var told = packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));
    var refused = step(new GossipInput.StreamFailed(opens(told).getFirst().stream(), true));

    assertThat(opens(probed)).isEmpty();
    assertThat(events(refused)).hasAtLeastOneElementOfType(MemberEvent.Down.class);
  }

  @Test
  void a_reported_death_confirms_a_closed_port() {
    join(PEER);
    join(OTHER);
    var probed = step(new GossipInput.Check(PEER.id().name()));

    var refused = step(new GossipInput.StreamFailed(opens(probed).getFirst().stream(), true));
    var told = packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));

    assertThat(events(refused)).isEmpty();
    assertThat(events(told)).hasAtLeastOneElementOfType(MemberEvent.Down.class);
  }

  @Test
  void a_refuted_accusation_does_not_confirm_a_closed_port() {
    join(PEER);
    join(OTHER);
    var told = packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));

    packet(OTHER, ping(), new Rumor.Told(member("peer", 1, 1)));
    var refused = step(new GossipInput.StreamFailed(opens(told).getFirst().stream(), true));

    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);
    assertThat(events(refused)).isEmpty();
  }

  @Test
  void the_accusation_with_more_accusers_is_sent() {
    join(PEER);
    join(OTHER);
    var two =
        new Rumor.Accused(
            PEER.id(), 0, MemberState.DEAD, List.of(new NodeName("one"), new NodeName("another")));
    packet(OTHER, ping(), two);

    packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));
    now = swim.wakeNanos();
    var again = bodies(sentTo(tick(), PEER), Packet.Ping.class);

    assertThat(again).extracting(Packet::rumors).containsExactly(List.of(two));
  }

  @Test
  void a_probe_ends_when_its_target_is_replaced() {
    var elsewhere = member("elsewhere", 1, 0).gossipAddress();
    var later =
        new Member(member("peer", 2, 0).id(), elsewhere, MemberState.ALIVE, 0, PEER.metadata());
    join(PEER);
    join(OTHER);
    var probed =
        bodies(sentTo(step(new GossipInput.Check(PEER.id().name())), PEER), Packet.Ping.class);

    var replaced =
        packet(OTHER, ping(), new Rumor.Told(later), accused(later, 0, MemberState.SUSPECT));

    assertThat(probed).hasSize(1);
    assertThat(pingsTo(PEER, replaced)).isEmpty();
  }

  @Test
  void the_replacement_of_a_probed_member_can_be_probed_at_once() {
    var later =
        new Member(
            member("peer", 2, 0).id(),
            member("elsewhere", 1, 0).gossipAddress(),
            MemberState.ALIVE,
            0,
            PEER.metadata());
    join(PEER);
    join(OTHER);
    step(new GossipInput.Check(PEER.id().name()));
    packet(OTHER, ping(), new Rumor.Told(later));

    var checked = step(new GossipInput.Check(PEER.id().name()));

    assertThat(bodies(sentTo(checked, later), Packet.Ping.class)).hasSize(1);
    assertThat(opens(checked))
        .extracting(GossipEffect.Open::to)
        .containsExactly(later.gossipAddress());
  }

  @Test
  void a_repeated_ping_carries_the_current_accusation() {
    join(PEER);
    join(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));

    packet(OTHER, ping(), accused(PEER, 3, MemberState.SUSPECT));
    now = swim.wakeNanos();
    var again = tick();

    assertThat(bodies(sentTo(again, PEER), Packet.Ping.class))
        .isNotEmpty()
        .allSatisfy(
            probe -> assertThat(probe.rumors()).extracting(Rumor::version).containsExactly(3L));
  }

  @Test
  void a_death_is_verified_again_while_the_self_ping_fails() {
    join(PEER);
    join(OTHER);
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));
    echo(echoes.getLast());

    var told = pingsTo(PEER, packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD)));

    long accusing =
        told.stream()
            .filter(probe -> probe.rumors().contains(accused(PEER, 0, MemberState.DEAD)))
            .count();
    int each = 1 + GossipOptions.lan().probeRepeats();
    assertThat(accusing).isBetween(2L * each, 3L * each);
  }

  @Test
  void pings_to_a_suspect_stop_at_the_probe_timeout() {
    join(PEER);
    join(OTHER);

    var pings = pingsTo(PEER, packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT)));

    var options = GossipOptions.lan();
    long step = options.probeInterval().dividedBy(options.probeRepeats() + 1).toMillis();
    assertThat(pings).hasSize((int) (options.probeTimeout().toMillis() / step));
  }

  @Test
  void only_the_first_failure_of_a_member_triggers_extra_probes() {
    var third = member("third", 1, 0);
    join(PEER);
    join(OTHER);
    join(third);

    var verified = pingsTo(third, packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT)));
    var checked = pingsTo(third, step(new GossipInput.Check(OTHER.id().name())));

    assertThat(verified).isEmpty();
    assertThat(checked).isNotEmpty();
  }

  /** The pings to a member now and in the next ten seconds. */
  private List<Packet> pingsTo(Member member, List<GossipEffect> now) {
    var effects = new ArrayList<>(now);
    long until = this.now + 10_000_000_000L;
    while (swim.wakeNanos() < until) {
      this.now = Math.max(this.now, swim.wakeNanos());
      effects.addAll(tick());
    }
    return bodies(sentTo(effects, member), Packet.Ping.class);
  }
}
