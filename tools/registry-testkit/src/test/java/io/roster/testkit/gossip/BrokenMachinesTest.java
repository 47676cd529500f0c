package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Injects one bug per test, and expects a report of the violated invariant with seed and trace. */
class BrokenMachinesTest {

  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Duration LATE = Duration.ofSeconds(20);
  private static final NodeId FIRST = id("n1", 1);
  private static final NodeId SUBJECT = id("n3", 1);

  @Test
  void a_forged_version_breaks_I1() {
    breaks(
        Invariant.I1,
        "sends version 2 of n3#1, which has issued 1",
        cluster ->
            cluster.setDriver(
                (node, input, now) ->
                    node.id().equals(FIRST)
                        ? mapRumors(node.step(input, now), BrokenMachinesTest::raised)
                        : node.step(input, now)),
        cluster -> {
          publish(cluster);
          cluster.simulation().runFor(SOON);
        });
  }

  @Test
  void an_ignored_rumor_breaks_I2() {
    breaks(
        Invariant.I2,
        "but holds",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  boolean late = node.id().equals(FIRST);
                  return node.step(
                      late ? without(input, BrokenMachinesTest::isUpdate) : input, now);
                }),
        cluster -> {
          publish(cluster);
          cluster.simulation().runFor(SOON);
        });
  }

  @Test
  void an_invented_row_breaks_I2() {
    breaks(
        Invariant.I2,
        "no input mentions",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  boolean invents = node.id().equals(FIRST) && input == null;
                  return node.step(invents ? inventedRumor(cluster) : input, now);
                }),
        cluster -> cluster.simulation().runFor(SOON));
  }

  @Test
  void acks_for_a_dead_node_break_I3() {
    breaks(
        Invariant.I3,
        "which has exited",
        cluster -> cluster.setDriver((node, input, now) -> answered(cluster, node, input, now)),
        cluster -> {
          cluster.crash(cluster.node("n3"));
          GossipSteps.converge(cluster, LATE);
        });
  }

  @Test
  void not_refuting_a_death_breaks_I3() {
    breaks(
        Invariant.I3,
        "DEAD, which runs",
        BrokenMachinesTest::neverRefute,
        cluster -> {
          cluster.network().split(List.of(List.of(cluster.node("n3").address()), others()));
          cluster.simulation().runFor(LATE);
          cluster.network().heal();
          GossipSteps.converge(cluster, LATE);
        });
  }

  @Test
  void returning_without_a_newer_version_breaks_I4() {
    breaks(
        Invariant.I4,
        "returned without a newer version",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  var effects = new ArrayList<>(node.step(input, now));
                  if (node.id().equals(FIRST) && losesSubject(effects)) {
                    effects.add(new GossipEffect.Announce(new MemberEvent.Up(subject(cluster))));
                  }
                  return effects;
                }),
        cluster -> {
          cluster.crash(cluster.node("n3"));
          cluster.simulation().runFor(LATE);
        });
  }

  @Test
  void not_refuting_a_suspicion_breaks_I5() {
    breaks(
        Invariant.I5,
        "declares n3#1 dead, which runs",
        BrokenMachinesTest::neverRefute,
        cluster -> {
          cluster.calm();
          cluster.pause(cluster.node("n3"), Duration.ofMillis(600));
          cluster.simulation().runFor(LATE);
        });
  }

  @Test
  void a_ping_without_the_suspicion_breaks_I5() {
    breaks(
        Invariant.I5,
        "pings n3 without its suspicion",
        cluster ->
            cluster.setDriver(
                (node, input, now) ->
                    changed(
                        node.step(input, now),
                        packet ->
                            packet.body() instanceof Packet.Ping
                                ? new Packet(packet.from(), packet.body(), List.of())
                                : packet)),
        cluster -> {
          cluster.pause(cluster.node("n3"), Duration.ofMillis(600));
          cluster.simulation().runFor(LATE);
        });
  }

  @Test
  void unpublished_metadata_breaks_I6() {
    breaks(
        Invariant.I6,
        "n0#1 holds [n3#1 v0 ALIVE",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  var effects = node.step(input, now);
                  boolean secret = node.id().equals(SUBJECT) && node.swim().self().version() > 0;
                  return secret ? kept(effects) : effects;
                }),
        cluster -> {
          publish(cluster);
          GossipSteps.converge(cluster, LATE);
        });
  }

  @Test
  void unlimited_retransmission_breaks_I7() {
    breaks(
        Invariant.I7,
        "5 times, limit 4",
        cluster ->
            cluster.setDriver(
                (node, input, now) ->
                    changed(
                        node.step(input, now),
                        packet ->
                            node.id().equals(FIRST) && now(cluster) > SOON.toNanos()
                                ? new Packet(
                                    packet.from(),
                                    packet.body(),
                                    List.of(new Rumor.Told(subject(cluster))))
                                : packet)),
        cluster -> cluster.simulation().runFor(LATE));
  }

  @Test
  void an_accuser_that_counts_twice_breaks_I8() {
    breaks(
        Invariant.I8,
        "reports the accusers",
        cluster ->
            cluster.setDriver(
                (node, input, now) ->
                    mapRumors(node.step(input, now), BrokenMachinesTest::doubled)),
        cluster -> {
          cluster.pause(cluster.node("n3"), Duration.ofMillis(600));
          cluster.simulation().runFor(LATE);
        });
  }

  @Test
  void rumors_for_an_unknown_address_break_I9() {
    var stranger = GossipSim.address(99);
    breaks(
        Invariant.I9,
        "to the unknown address",
        cluster ->
            cluster.setDriver(
                (node, input, now) ->
                    changed(
                        node.step(input, now),
                        packet ->
                            input instanceof GossipInput.Received(var from, _)
                                    && from.equals(stranger)
                                ? new Packet(packet.from(), packet.body(), all(node))
                                : packet)),
        cluster -> {
          var ping = new Packet.Ping(1, new Packet.AnyNode());
          var question = new Packet(id("stranger", 1), ping, List.of());
          var asked = new GossipInput.Received(stranger, question);
          cluster.simulation().after(SOON, () -> cluster.node("n0").input(asked));
          cluster.simulation().runFor(LATE);
        });
  }

  @Test
  void a_superseded_node_that_keeps_running_breaks_I10() {
    breaks(
        Invariant.I10,
        "n1#1 was superseded but keeps running",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  boolean deaf =
                      node.id().equals(FIRST) && names(ReceivedRumors.by(node, input), 7);
                  return node.step(deaf ? null : input, now);
                }),
        cluster -> {
          cluster.start(id("n1", 7), 9, List.of(GossipSim.address(0)));
          cluster.simulation().runFor(SOON);
        });
  }

  @Test
  void stopping_without_a_successor_breaks_I10() {
    breaks(
        Invariant.I10,
        "without being superseded",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  var effects = new ArrayList<>(node.step(input, now));
                  if (node.id().equals(FIRST) && input instanceof GossipInput.Publish) {
                    effects.add(new GossipEffect.Superseded(id("n1", 2)));
                  }
                  return effects;
                }),
        cluster -> cluster.simulation().after(SOON, () -> publish(cluster.node("n1"))));
  }

  @ParameterizedTest
  @ValueSource(longs = {-3_600, 3_600})
  void a_clock_that_jumps_breaks_I11(long seconds) {
    breaks(
        Invariant.I11,
        "the clock of n1#1 was moved by",
        cluster ->
            cluster.setClock(
                node -> {
                  long now = cluster.simulation().nowNanos();
                  boolean set = node.id().equals(FIRST) && now > SOON.toNanos();
                  return set ? now + Duration.ofSeconds(seconds).toNanos() : now;
                }),
        cluster -> cluster.simulation().runFor(LATE));
  }

  @Test
  void sending_a_local_timestamp_breaks_I11() {
    breaks(
        Invariant.I11,
        "reports that n3#1 is down for",
        cluster ->
            cluster.setDriver(
                (node, input, now) ->
                    node.step(input, now).stream()
                        .map(effect -> leakTimestamp(effect, node))
                        .toList()),
        cluster -> {
          cluster.leave(cluster.node("n3"));
          cluster.simulation().runFor(SOON);
          cluster.start(id("n5", 1), 5, List.of(GossipSim.address(0)));
          cluster.simulation().runFor(SOON);
        });
  }

  @Test
  void a_new_incarnation_before_the_old_one_is_down_breaks_I12() {
    breaks(
        Invariant.I12,
        "n3#2 is up twice",
        cluster ->
            cluster.setDriver(
                (node, input, now) -> {
                  var effects = new ArrayList<>(node.step(input, now));
                  if (node.id().equals(FIRST)) {
                    effects.removeIf(BrokenMachinesTest::losesSubject);
                  }
                  return effects;
                }),
        cluster -> {
          cluster.restart(cluster.node("n3"), others());
          cluster.simulation().runFor(SOON);
        });
  }

  /** Runs the scenario with and without the bug. Only the run with the bug may fail. */
  private static void breaks(
      Invariant invariant, String message, Consumer<GossipSim> bug, Consumer<GossipSim> what) {
    var correct = cluster(_ -> {});
    assertThatCode(() -> runScenario(correct, what)).doesNotThrowAnyException();

    var broken = cluster(bug);
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> runScenario(broken, what))
        .satisfies(
            error -> {
              var lines = String.valueOf(error.getMessage()).lines().toList();
              assertThat(lines.getFirst())
                  .matches("seed 7, at \\d+\\.\\d{3} s: " + invariant + ": .*")
                  .contains(message);
              assertThat(lines).anyMatch(line -> line.matches(" +\\d+\\.\\d{6}  n0#1: up n3#1 v0"));
            });
  }

  private static void runScenario(GossipSim cluster, Consumer<GossipSim> what) {
    GossipSteps.startCold(cluster, 4, 4);
    cluster.simulation().runFor(Duration.ofSeconds(2));
    what.accept(cluster);
    cluster.simulation().runFor(LATE);
  }

  private static GossipSim cluster(Consumer<GossipSim> bug) {
    var simulation = new Simulation(7);
    var cluster = new GossipSim(simulation, LinkQuality.lan(), GossipOptions.lan());
    cluster.observe(new GossipInvariants(cluster));
    bug.accept(cluster);
    return cluster;
  }

  private static void neverRefute(GossipSim cluster) {
    cluster.setDriver(
        (node, input, now) ->
            node.step(
                node.id().equals(SUBJECT)
                    ? without(input, news -> news.about().equals(SUBJECT))
                    : input,
                now));
  }

  /** Fakes an ack for every ping to n3. */
  private static List<GossipEffect> answered(
      GossipSim cluster, SimNode node, @Nullable GossipInput input, long now) {
    var effects = node.step(input, now);
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(var to, Packet packet)
          && packet.body() instanceof Packet.Ping(long sequence, _)
          && to.equals(cluster.node("n3").address())) {
        var answer = new Packet(SUBJECT, new Packet.Ack(sequence, SUBJECT), List.of());
        cluster
            .simulation()
            .after(Duration.ofMillis(1), () -> node.input(new GossipInput.Received(to, answer)));
      }
    }
    return effects;
  }

  /** Drops all stream messages and all rumors about n3. */
  private static List<GossipEffect> kept(List<GossipEffect> effects) {
    return changed(
        effects.stream()
            .filter(effect -> !(effect instanceof GossipEffect.Open))
            .filter(effect -> !(effect instanceof GossipEffect.Write))
            .toList(),
        packet ->
            new Packet(
                packet.from(),
                packet.body(),
                packet.rumors().stream().filter(news -> !news.about().equals(SUBJECT)).toList()));
  }

  private static List<GossipEffect> changed(
      List<GossipEffect> effects, UnaryOperator<Packet> change) {
    return effects.stream()
        .map(
            effect ->
                effect instanceof GossipEffect.Send(InetSocketAddress to, Packet packet)
                    ? new GossipEffect.Send(to, change.apply(packet))
                    : effect)
        .toList();
  }

  private static List<GossipEffect> mapRumors(
      List<GossipEffect> effects, UnaryOperator<Rumor> change) {
    return changed(
        effects,
        packet ->
            new Packet(
                packet.from(), packet.body(), packet.rumors().stream().map(change).toList()));
  }

  private static Rumor raised(Rumor news) {
    if (isUpdate(news) && news instanceof Rumor.Told(Member told)) {
      return new Rumor.Told(
          new Member(
              told.id(), told.gossipAddress(), told.state(), told.version() + 1, told.metadata()));
    }
    return news;
  }

  private static Rumor doubled(Rumor news) {
    if (news instanceof Rumor.Accused(NodeId about, long version, var state, var accusers)) {
      var twice = new ArrayList<>(accusers);
      twice.addAll(accusers);
      return new Rumor.Accused(about, version, state, twice);
    }
    return news;
  }

  private static boolean losesSubject(List<GossipEffect> effects) {
    return effects.stream().anyMatch(BrokenMachinesTest::losesSubject);
  }

  private static boolean losesSubject(GossipEffect effect) {
    return effect instanceof GossipEffect.Announce(MemberEvent.Down(Member member))
        && member.id().equals(SUBJECT);
  }

  private static Member subject(GossipSim cluster) {
    return cluster.node("n3").swim().self();
  }

  private static long now(GossipSim cluster) {
    return cluster.simulation().nowNanos();
  }

  private static GossipEffect leakTimestamp(GossipEffect effect, SimNode node) {
    if (effect instanceof GossipEffect.Write(long stream, StreamMessage.Rows rows, boolean last)) {
      var wrong =
          rows.rows().stream()
              .map(
                  known ->
                      known.member().id().equals(SUBJECT)
                          ? new StreamMessage.Known(
                              known.member(), Math.abs(node.steppedAtNanos() / 1_000_000))
                          : known)
              .toList();
      return new GossipEffect.Write(
          stream, new StreamMessage.Rows(rows.from(), wrong, rows.wants()), last);
    }
    return effect;
  }

  private static @Nullable GossipInput without(
      @Nullable GossipInput input, Predicate<Rumor> which) {
    return switch (input) {
      case GossipInput.Received(var source, Packet packet) ->
          new GossipInput.Received(
              source,
              new Packet(
                  packet.from(),
                  packet.body(),
                  packet.rumors().stream().filter(which.negate()).toList()));
      case GossipInput.StreamReceived(long stream, StreamMessage.Rows rows) ->
          new GossipInput.StreamReceived(
              stream,
              new StreamMessage.Rows(
                  rows.from(),
                  rows.rows().stream()
                      .filter(known -> !which.test(new Rumor.Told(known.member())))
                      .toList(),
                  rows.wants()));
      case null, default -> input;
    };
  }

  private static boolean isUpdate(Rumor news) {
    return news.about().equals(SUBJECT) && news.version() > 0;
  }

  private static boolean names(ReceivedRumors received, long incarnation) {
    return received.from().filter(from -> from.incarnation() == incarnation).isPresent()
        || received.rumors().stream().anyMatch(news -> news.about().incarnation() == incarnation);
  }

  /** A rumor with a version that the member never issued. */
  private static GossipInput inventedRumor(GossipSim cluster) {
    var self = cluster.node("n3").swim().self();
    var told = new Member(self.id(), self.gossipAddress(), MemberState.ALIVE, 9, self.metadata());
    var sender = cluster.node("n2");
    return new GossipInput.Received(
        sender.address(),
        new Packet(sender.id(), new Packet.RumorsOnly(), List.of(new Rumor.Told(told))));
  }

  private static List<Rumor> all(SimNode node) {
    return node.swim().members().stream().<Rumor>map(Rumor.Told::new).toList();
  }

  private static void publish(GossipSim cluster) {
    publish(cluster.node("n3"));
  }

  private static void publish(SimNode node) {
    node.input(new GossipInput.Publish(node.swim().self().metadata().asLeaving()));
  }

  private static List<InetSocketAddress> others() {
    return List.of(GossipSim.address(0), GossipSim.address(1), GossipSim.address(2));
  }

  private static NodeId id(String name, long incarnation) {
    return new NodeId(new NodeName(name), incarnation);
  }
}
