package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PauseTest extends OneMachine {

  @ParameterizedTest(name = "{0} ms: reported {1}")
  @CsvSource({"100, false", "700, true", "2150, true"})
  void a_node_reports_its_own_pause(long millis, boolean reported) {
    begin();
    var time = Duration.ofMillis(millis);

    assertThat(pause(time))
        .filteredOn(GossipEffect.Paused.class::isInstance)
        .isEqualTo(reported ? List.of(new GossipEffect.Paused(time)) : List.of());
  }

  @ParameterizedTest
  @EnumSource(
      value = MemberState.class,
      names = {"SUSPECT", "DEAD"})
  void a_node_reports_once_that_it_was_declared_dead_after_a_pause(MemberState accusation) {
    begin();
    pause(Duration.ofMillis(800));
    pause(Duration.ofMillis(700));
    boolean isDead = accusation == MemberState.DEAD;

    assertThat(deaths(accusation))
        .isEqualTo(isDead ? List.of(Duration.ofMillis(1_500)) : List.of());
    assertThat(deaths(accusation)).isEmpty();
  }

  @Test
  void a_node_blames_no_pause_that_was_short_or_long_ago() {
    begin();
    pause(Duration.ofMillis(700));
    assertThat(deaths(MemberState.DEAD)).isEmpty();

    pause(Duration.ofSeconds(3));
    for (long end = now + Duration.ofSeconds(6).toNanos(); now < end; ) {
      now = Math.max(now, swim.wakeNanos());
      tick();
    }
    assertThat(deaths(MemberState.DEAD)).isEmpty();
  }

  @Test
  void a_node_is_out_of_contact_after_a_long_pause_until_a_later_probe_is_answered() {
    begin();
    answer(ask());
    pause(Duration.ofMillis(900));
    assertThat(swim.isInContact()).isTrue();

    long before = ask();
    pause(Duration.ofSeconds(2));
    answer(before);
    assertThat(swim.isInContact()).isFalse();

    answer(ask());
    assertThat(swim.isInContact()).isTrue();
  }

  /** Runs until the node probes its peer. */
  private long ask() {
    while (true) {
      now = Math.max(now + 1, swim.wakeNanos());
      var probes = bodies(sentTo(tick(), PEER), Packet.Ping.class);
      if (!probes.isEmpty()) {
        return ((Packet.Ping) probes.getFirst().body()).sequence();
      }
    }
  }

  private void answer(long sequence) {
    packet(PEER, new Packet.Ack(sequence, PEER.id()));
  }

  private void begin() {
    join(PEER);
    step(new GossipInput.Start(List.of()));
  }

  private List<GossipEffect> pause(Duration time) {
    now = swim.wakeNanos() + time.toNanos();
    return tick();
  }

  /** The pauses that the node blames when it is accused. */
  private List<Duration> deaths(MemberState accusation) {
    return packet(PEER, new Packet.RumorsOnly(), accused(SELF, swim.self().version(), accusation))
        .stream()
        .filter(GossipEffect.DeclaredDead.class::isInstance)
        .map(effect -> ((GossipEffect.DeclaredDead) effect).paused())
        .toList();
  }

  @Test
  void a_suspect_whose_host_accepts_connections_has_the_time_of_a_pause() {
    join(PEER);
    var silent = suspicion(false);
    var paused = suspicion(true);

    assertThat(paused).isGreaterThanOrEqualTo(Suspicions.PAUSE);
    assertThat(silent).isLessThan(paused);
  }

  @Test
  void a_suspect_whose_host_accepts_connections_gets_one_datagram_for_each_probe() {
    join(PEER);
    join(OTHER);
    probe();
    assertThat(state(PEER)).isEqualTo(MemberState.SUSPECT);

    var effects = probe();

    assertThat(bodies(sentTo(effects, PEER), Packet.Ping.class)).hasSize(1);
    assertThat(bodies(sentTo(effects, OTHER), Packet.PingRequest.class)).isEmpty();
  }

  /** One probe of a peer that accepts connections but never replies. */
  private List<GossipEffect> probe() {
    long end = now + 3 * GossipOptions.lan().probeInterval().toNanos();
    var all = new ArrayList<>(step(new GossipInput.Check(PEER.id().name())));
    opens(all).forEach(open -> step(new GossipInput.StreamAccepted(open.stream())));
    while (swim.wakeNanos() <= end) {
      now = Math.max(now, swim.wakeNanos());
      var effects = tick();
      for (var request : bodies(sentTo(effects, OTHER), Packet.PingRequest.class)) {
        packet(OTHER, new Packet.Nack(((Packet.PingRequest) request.body()).sequence()));
      }
      all.addAll(effects);
    }
    return all;
  }

  @Test
  void a_node_that_is_starved_itself_waits_longer_for_a_paused_suspect_but_not_for_a_dead_host() {
    var late = Duration.ofMillis(100);
    var pause = Suspicions.PAUSE;

    assertThat(new SuspicionTime(true).measure(late))
        .isBetween(pause.multipliedBy(3), Duration.ofSeconds(8));
    assertThat(new SuspicionTime(false).measure(late)).isLessThan(pause);
  }

  @Test
  void only_a_series_of_pauses_extends_the_timeout() {
    var first = suspicion(true);

    assertThat(new SuspicionTime(true).afterPauses(1)).isEqualTo(first);
    assertThat(new SuspicionTime(true).afterPauses(2)).isGreaterThan(first.multipliedBy(2));
  }

  /** How long an unresponsive member stays suspected. */
  private Duration suspicion(boolean accepted) {
    var swim = new SuspicionTime(accepted);
    return swim.measure(Duration.ZERO);
  }

  private static final class SuspicionTime extends OneMachine {
    private final boolean accepted;

    SuspicionTime(boolean accepted) {
      this.accepted = accepted;
      join(PEER);
      step(new GossipInput.Start(List.of()));
    }

    /** The peer refutes each of the first suspicions after 1.5 s. */
    Duration afterPauses(int count) {
      for (int version = 1; version <= count; version++) {
        var _ = measure(Duration.ZERO, Duration.ofMillis(1_500));
        packet(PEER, new Packet.RumorsOnly(), new Rumor.Told(member("peer", 1, version)));
        assertThat(state(PEER)).isEqualTo(MemberState.ALIVE);
      }
      return measure(Duration.ZERO);
    }

    /** Every timer is {@code late}. */
    Duration measure(Duration late) {
      var suspected = measure(late, Duration.ofMinutes(1));
      assertThat(state(PEER)).isEqualTo(MemberState.DEAD);
      return suspected;
    }

    private Duration measure(Duration late, Duration limit) {
      long since = 0;
      var effects = step(new GossipInput.Check(PEER.id().name()));
      while (state(PEER) != MemberState.DEAD && (since == 0 || now - since < limit.toNanos())) {
        if (accepted) {
          opens(effects).forEach(open -> step(new GossipInput.StreamAccepted(open.stream())));
        }
        now = Math.max(now, swim.wakeNanos()) + late.toNanos();
        effects = tick();
        since = since == 0 && state(PEER) == MemberState.SUSPECT ? now : since;
      }
      return Duration.ofNanos(now - since);
    }
  }
}
