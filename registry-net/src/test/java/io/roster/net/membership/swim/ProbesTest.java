package io.roster.net.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whom a node asks, and what it concludes from the answers. */
class ProbesTest extends OneMachine {

  @Test
  void a_suspect_gets_its_time_and_is_dead_then() {
    know(PEER);
    know(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));
    var events = new ArrayList<MemberEvent>();

    for (int i = 0; i < 200 && state(PEER) != MemberState.DEAD; i++) {
      now = Math.max(now, swim.wakeNanos());
      events.addAll(events(step(new GossipInput.Wake())));
    }

    assertThat(events)
        .filteredOn(event -> event.member().id().equals(PEER.id()))
        .singleElement()
        .isInstanceOf(MemberEvent.Down.class);
  }

  @Test
  void it_probes_nobody_a_second_time_to_verify_what_it_has_just_found_itself() {
    know(PEER);
    know(OTHER);
    step(new GossipInput.Check(PEER.id().name()));
    List<GossipEffect> effects = List.of();

    while (state(PEER) == MemberState.ALIVE) {
      now = swim.wakeNanos();
      effects = step(new GossipInput.Wake());
    }

    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    assertThat(bodies(sentTo(effects, PEER), Packet.Ping.class)).isEmpty();
  }

  @Test
  void a_closed_port_is_proof_once_a_datagram_went_unanswered() {
    know(PEER);
    var opened = opens(step(new GossipInput.Check(PEER.id().name())));

    step(new GossipInput.StreamFailed(opened.getFirst().stream(), true));
    assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);
    now += GossipOptions.lan().probeTimeout().toNanos() * (swim.localHealth() + 1);
    step(new GossipInput.Wake());

    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void a_closed_port_confirms_a_death_that_is_told_at_once() {
    know(PEER);
    know(OTHER);
    var opened = opens(packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD)));

    step(new GossipInput.StreamFailed(opened.getFirst().stream(), true));

    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void it_probes_soon_whom_others_have_given_up_if_it_answers_nobody() {
    know(PEER);
    know(OTHER);
    var options = GossipOptions.lan();
    var least = GossipOptions.lan().suspicionMin(3);
    var check = options.probeInterval().multipliedBy(swim.localHealth() + 1);
    long until = now + check.plus(least).plus(options.probeInterval()).toNanos();
    var effects = packet(OTHER, ping(), accused(PEER, 0, MemberState.DEAD));

    while (swim.wakeNanos() < until) {
      for (Packet asked : bodies(sentTo(effects, OTHER), Packet.Ping.class)) {
        packet(OTHER, new Packet.Ack(((Packet.Ping) asked.body()).sequence(), OTHER.id()));
      }
      now = Math.max(now, swim.wakeNanos());
      effects = step(new GossipInput.Wake());
    }

    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void it_probes_nobody_to_death_while_it_does_not_hear_itself() {
    know(PEER);
    know(OTHER);
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));
    echo(echoes.getLast());
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    for (long until = now + 20_000_000_000L; now < until; now = swim.wakeNanos()) {
      step(new GossipInput.Wake()).forEach(effect -> noteEcho(effect, echoes));
    }

    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    echo(echoes.getLast());
    // The time in which it was deaf does not count.
    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
  }

  @Test
  void it_probes_again_once_its_lost_echo_was_sent_again() {
    know(PEER);
    know(OTHER);
    var echoes = new ArrayList<GossipEffect.Echo>();
    step(new GossipInput.Start(List.of())).forEach(effect -> noteEcho(effect, echoes));
    echo(echoes.removeLast());
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    var sentAt = new ArrayList<Long>();
    for (long until = now + 20_000_000_000L; now < until; now = swim.wakeNanos()) {
      int before = echoes.size();
      step(new GossipInput.Wake()).forEach(effect -> noteEcho(effect, echoes));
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
      step(new GossipInput.Wake()).forEach(effect -> noteEcho(effect, echoes));
      echoes.forEach(this::echo);
    }
    assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
  }

  @Test
  void it_probes_with_the_charge_whoever_is_said_to_be_dead_while_it_waits_for_its_turn() {
    var crowd = new ArrayList<Member>();
    for (int i = 0; i < 16; i++) {
      crowd.add(member("crowd" + i, 1, 0));
    }
    var told = new ArrayList<>(crowd);
    told.addAll(List.of(PEER, OTHER));
    packet(OTHER, ping(), told.stream().map(Rumor.Told::new).toArray(Rumor[]::new));
    var first = step(new GossipInput.Check(crowd.getFirst().id().name()));
    crowd.subList(1, 16).forEach(member -> step(new GossipInput.Check(member.id().name())));
    step(new GossipInput.Check(PEER.id().name()));
    var charge = accused(PEER, 0, MemberState.DEAD);
    packet(OTHER, ping(), charge);

    var question = question(crowd.getFirst(), first);
    var effects =
        packet(crowd.getFirst(), new Packet.Ack(question.sequence(), crowd.getFirst().id()));

    assertThat(bodies(sentTo(effects, PEER), Packet.Ping.class))
        .singleElement()
        .extracting(Packet::rumors)
        .isEqualTo(List.of(charge));
  }

  @Test
  void it_seldom_probes_whom_it_hears_anyway() {
    know(PEER);
    step(new GossipInput.Start(List.of()));
    var options = GossipOptions.lan();
    long step = options.probeInterval().toNanos() / 4;
    int asked = 0;

    for (long until = now + 20 * options.probeInterval().toNanos(); now < until; now += step) {
      for (Packet question :
          bodies(sentTo(step(new GossipInput.Wake()), PEER), Packet.Ping.class)) {
        asked++;
        packet(PEER, new Packet.Ack(((Packet.Ping) question.body()).sequence(), PEER.id()));
      }
      packet(PEER, ping());
    }

    assertThat(asked).isBetween(3, 5);
  }

  @Test
  void it_never_probes_itself() {
    assertThat(step(new GossipInput.Check(SELF.id().name()))).isEmpty();
  }

  @Test
  void it_probes_nobody_harder_for_its_own_pause() {
    know(PEER);
    know(OTHER);
    packet(OTHER, ping(), accused(PEER, 0, MemberState.SUSPECT));

    now += Duration.ofMinutes(5).toNanos();
    step(new GossipInput.Wake());

    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);
    assertThat(swim.localHealth()).isPositive();
  }
}
