package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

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

class ProbesTest extends OneMachine {

  @Test
  void a_suspect_is_declared_dead_after_the_timeout() {
    join(PEER);
    join(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));
    var events = new ArrayList<MemberEvent>();

    for (int i = 0; i < 200 && state(PEER) != MemberState.DEAD; i++) {
      now = Math.max(now, swim.wakeNanos());
      events.addAll(events(tick()));
    }

    assertThat(events)
        .filteredOn(event -> event.member().id().equals(PEER.id()))
        .singleElement()
        .isInstanceOf(MemberEvent.Down.class);
  }

  @Test
  void a_node_does_not_verify_its_own_suspicion() {
    join(PEER);
    join(OTHER);
    step(new GossipInput.Check(PEER.id().name()));
    List<GossipEffect> effects = List.of();

    while (state(PEER) == MemberState.ALIVE) {
      now = swim.wakeNanos();
      effects = tick();
    }

    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    assertThat(bodies(sentTo(effects, PEER), Packet.Ping.class)).isEmpty();
  }

  @Test
  void a_closed_port_and_a_ping_timeout_prove_a_death() {
    join(PEER);
    var opened = opens(step(new GossipInput.Check(PEER.id().name())));

    step(new GossipInput.StreamFailed(opened.getFirst().stream(), true));
    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);
    now += GossipOptions.lan().probeTimeout().toNanos() * (swim.localHealth() + 1);
    tick();

    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void a_closed_port_confirms_a_reported_death_at_once() {
    join(PEER);
    join(OTHER);
    var opened = opens(packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD)));

    step(new GossipInput.StreamFailed(opened.getFirst().stream(), true));

    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void a_reported_death_counts_as_a_confirmation() {
    join(PEER);
    join(OTHER);
    var options = GossipOptions.lan();
    var least = GossipOptions.lan().suspicionMin(3);
    var check = options.probeInterval().multipliedBy(swim.localHealth() + 1);
    long until = now + check.plus(least).plus(options.probeInterval()).toNanos();
    var effects = packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));

    while (swim.wakeNanos() < until) {
      for (Packet probed : bodies(sentTo(effects, OTHER), Packet.Ping.class)) {
        packet(OTHER, new Packet.Ack(((Packet.Ping) probed.body()).sequence(), OTHER.id()));
      }
      now = Math.max(now, swim.wakeNanos());
      effects = tick();
    }

    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void no_member_is_declared_dead_while_the_self_ping_fails() {
    join(PEER);
    join(OTHER);
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));
    echo(echoes.getLast());
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    for (long until = now + 20_000_000_000L; now < until; now = swim.wakeNanos()) {
      tick().forEach(effect -> noteEcho(effect, echoes));
    }

    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    echo(echoes.getLast());
    // The time in which this node could not receive does not count.
    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
  }

  @Test
  void detection_resumes_when_a_retried_self_ping_returns() {
    join(PEER);
    join(OTHER);
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));
    echo(echoes.removeLast());
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    var sentAt = new ArrayList<Long>();
    for (long until = now + 20_000_000_000L; now < until; now = swim.wakeNanos()) {
      int before = echoes.size();
      tick().forEach(effect -> noteEcho(effect, echoes));
      echoes.subList(before, echoes.size()).forEach(_ -> sentAt.add(now));
    }

    assertThat(echoes).hasSizeGreaterThan(2);
    assertThat(echoes.get(1)).isNotEqualTo(echoes.getFirst());
    assertThat(echoes.subList(2, echoes.size())).containsOnly(echoes.getFirst());
    for (int i = 1; i < sentAt.size(); i++) {
      assertThat(sentAt.get(i) - sentAt.get(i - 1))
          .isGreaterThan(GossipOptions.lan().probeTimeout().toNanos());
    }
    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    echo(echoes.getLast());
    for (long until = now + 60_000_000_000L;
        now < until && state(PEER) != MemberState.DEAD;
        now = swim.wakeNanos()) {
      echoes.clear();
      tick().forEach(effect -> noteEcho(effect, echoes));
      echoes.forEach(this::echo);
    }
    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void a_queued_check_keeps_its_accusation() {
    var members = new ArrayList<Member>();
    for (int i = 0; i < 16; i++) {
      members.add(member("crowd" + i, 1, 0));
    }
    var told = new ArrayList<>(members);
    told.addAll(List.of(PEER, OTHER));
    packet(OTHER, ping(), told.stream().map(Rumor.Told::new).toArray(Rumor[]::new));
    var first = step(new GossipInput.Check(members.getFirst().id().name()));
    members.subList(1, 16).forEach(member -> step(new GossipInput.Check(member.id().name())));
    step(new GossipInput.Check(PEER.id().name()));
    var accusation = accused(PEER, 0, MemberState.DEAD);
    packet(OTHER, ping(), accusation);

    var probe = firstPing(members.getFirst(), first);
    var effects =
        packet(members.getFirst(), new Packet.Ack(probe.sequence(), members.getFirst().id()));

    assertThat(bodies(sentTo(effects, PEER), Packet.Ping.class))
        .singleElement()
        .extracting(Packet::rumors)
        .isEqualTo(List.of(accusation));
  }

  @Test
  void a_member_with_recent_traffic_is_rarely_probed() {
    join(PEER);
    step(new GossipInput.Start(List.of()));
    var options = GossipOptions.lan();
    long step = options.probeInterval().toNanos() / 4;
    int probed = 0;

    for (long until = now + 20 * options.probeInterval().toNanos(); now < until; now += step) {
      for (Packet probe : bodies(sentTo(tick(), PEER), Packet.Ping.class)) {
        probed++;
        packet(PEER, new Packet.Ack(((Packet.Ping) probe.body()).sequence(), PEER.id()));
      }
      packet(PEER, ping());
    }

    assertThat(probed).isBetween(3, 5);
  }

  @Test
  void a_node_never_probes_itself() {
    assertThat(step(new GossipInput.Check(SELF.id().name()))).isEmpty();
  }

  @Test
  void a_local_pause_does_not_count_against_a_suspect() {
    join(PEER);
    join(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    now += Duration.ofMinutes(5).toNanos();
    tick();

    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    assertThat(swim.localHealth()).isPositive();
  }
}
