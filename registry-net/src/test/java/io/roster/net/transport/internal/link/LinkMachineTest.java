package io.roster.net.transport.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.internal.link.LinkEffect.Dial;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

class LinkMachineTest {
  private static final InetSocketAddress ADDRESS = InetSocketAddress.createUnresolved("peer", 1);
  private static final NodeId PEER = id("m", 1);

  private LinkMachine machine = machine("a");
  private long now;

  private record FakeConnection(int lane) implements Link.Connection {}

  @Test
  void the_connect_timeout_doubles_up_to_the_handshake_timeout() {
    handle(new LinkInput.Connect(PEER, ADDRESS));
    var timeouts = new ArrayList<Long>();
    while (timeouts.size() < 7) {
      var dial = nextDial();
      timeouts.add(dial.connectTimeout().toMillis());
      handle(new LinkInput.DialFailed(dial, RefusalCode.OTHER, "the network is down"));
      handle(new LinkInput.Closed(dial.link()));
    }
    assertThat(timeouts).containsExactly(300L, 600L, 1200L, 2400L, 4800L, 5000L, 5000L);
  }

  @Test
  void a_node_dials_a_few_peers_at_a_time_besides_the_voters() {
    IntStream.range(0, 9).forEach(i -> handle(new LinkInput.Connect(id("m" + i, 1), ADDRESS)));
    handle(new LinkInput.Admit(id("m8", 1)));

    var first = dials(machine.tick(now));
    var second = dials(handle(new LinkInput.DialFailed(first.get(1), RefusalCode.OTHER, "down")));

    assertThat(first)
        .extracting(it -> it.link().peer().name().value())
        .containsExactly("m0", "m1", "m2", "m3", "m8");
    assertThat(second).extracting(it -> it.link().peer()).containsExactly(id("m4", 1));
  }

  @Test
  void the_dial_to_a_voter_does_not_wait_for_peers_that_do_not_answer() {
    IntStream.range(0, 9).forEach(i -> handle(new LinkInput.Connect(id("m" + i, 1), ADDRESS)));
    dials(machine.tick(now)).forEach(it -> handle(new LinkInput.HelloSent(it)));

    handle(new LinkInput.Admit(PEER));
    handle(new LinkInput.Connect(PEER, ADDRESS));

    assertThat(dials(machine.tick(now))).extracting(it -> it.link().peer()).containsExactly(PEER);
  }

  @Test
  void repeated_dials_have_a_limit_of_their_own_and_delay_no_first_dial() {
    for (int i = 0; i < 9; i++) {
      handle(new LinkInput.Connect(id("blocked" + i, 1), ADDRESS));
      var dial = first(Dial.class, machine.tick(now));
      handle(new LinkInput.DialFailed(dial, RefusalCode.OTHER, "timed out"));
      handle(new LinkInput.Closed(dial.link()));
    }
    now += LinkTimes.DEFAULT.redialMax().toNanos();
    assertThat(dials(machine.tick(now))).hasSize(LinkMachine.DIALS_MAX);

    handle(new LinkInput.Connect(PEER, ADDRESS));

    assertThat(dials(machine.tick(now))).extracting(it -> it.link().peer()).containsExactly(PEER);
  }

  @Test
  void dials_to_dead_peers_do_not_delay_the_dial_to_a_living_one() {
    for (int i = 0; i < 2 * LinkMachine.DIALS_MAX; i++) {
      handle(new LinkInput.Connect(id("dead" + i, 1), ADDRESS));
      handle(new LinkInput.Disconnect(id("dead" + i, 1), "gossip declared it down"));
    }
    assertThat(dials(machine.tick(now))).hasSize(2 * LinkMachine.DIALS_MAX);

    handle(new LinkInput.Connect(PEER, ADDRESS));

    assertThat(dials(machine.tick(now))).extracting(it -> it.link().peer()).containsExactly(PEER);
  }

  @Test
  void only_the_first_of_several_timeouts_is_a_warning() {
    handle(new LinkInput.Connect(PEER, ADDRESS));
    var levels = new ArrayList<Level>();
    while (levels.size() < 3) {
      var dial = nextDial();
      String detail = "timed out after " + dial.connectTimeout().toMillis() + " ms";
      var effects = handle(new LinkInput.DialFailed(dial, RefusalCode.OTHER, detail));
      levels.add(first(LinkEffect.Log.class, effects).level());
      handle(new LinkInput.Closed(dial.link()));
    }
    assertThat(levels).containsExactly(Level.WARN, Level.DEBUG, Level.DEBUG);
  }

  private static List<LinkEffect.Dial> dials(List<LinkEffect> effects) {
    return ImmutableList.copyOf(Iterables.filter(effects, LinkEffect.Dial.class));
  }

  /** The peer may still consider that link up, and would refuse any other. */
  @Test
  void a_dial_to_a_forgotten_peer_names_the_lost_link() {
    incoming(PEER, 7, 0, Optional.empty());
    incoming(PEER, 7, 1, Optional.empty());
    var close = first(LinkEffect.Close.class, handle(new LinkInput.Forget(PEER)));
    assertThat(handle(new LinkInput.Closed(close.link()))).contains(new LinkEffect.Down(PEER));

    handle(new LinkInput.Connect(PEER, ADDRESS));

    assertThat(nextDial().info().lostLink()).contains(7L);
  }

  @Test
  void the_first_link_is_accepted() {
    assertThat(offer(PEER, Optional.empty())).isEqualTo("accept");
  }

  @Test
  void a_node_with_the_same_name_is_refused() {
    assertThat(offer(id("a", 2), Optional.empty())).isEqualTo("SAME_NAME");
  }

  @ParameterizedTest(name = "{0} is dialled by incarnation {1} while {2} is {3}: {4}")
  @CsvSource({
    "a, 2, 1, up, replace",
    "a, 2, 1, handshaking, replace",
    "a, 2, 1, inbound, replace",
    "a, 1, 2, up, STALE",
    "a, 1, 2, inbound, STALE",
    "a, 1, 1, inbound, replace",
    "a, 1, 1, connecting, replace",
    "a, 1, 1, up, CROSSED",
    "z, 1, 1, up, CROSSED",
    "a, 1, 1, handshaking, CROSSED",
    "z, 1, 1, handshaking, replace",
    "m1, 1, 1, handshaking, replace"
  })
  void a_second_link_replaces_the_first_or_is_refused(
      String self, long dialler, long current, String state, String expected) {
    machine = machine(self);
    link(id("m", current), state);

    assertThat(offer(id("m", dialler), Optional.empty())).isEqualTo(expected);
  }

  @Test
  void a_link_that_the_peer_has_lost_is_replaced() {
    long link = link(PEER, "up");

    assertThat(offer(PEER, Optional.of(link + 1))).isEqualTo("CROSSED");
    assertThat(offer(PEER, Optional.of(link))).isEqualTo("replace");
  }

  @Test
  void a_later_incarnation_of_a_voter_gets_no_link_before_gossip_admits_it() {
    handle(new LinkInput.Admit(id("m", 1)));
    link(id("m", 1), "up");

    assertThat(offer(id("m", 2), Optional.empty())).isEqualTo("CROSSED");
    handle(new LinkInput.Admit(id("m", 2)));
    assertThat(offer(id("m", 2), Optional.empty())).isEqualTo("replace");
  }

  @Test
  void the_successor_of_a_voter_that_has_left_is_accepted() {
    handle(new LinkInput.Admit(id("m", 1)));
    handle(new LinkInput.Forget(id("m", 1)));

    assertThat(offer(id("m", 2), Optional.empty())).isEqualTo("accept");
  }

  /** Brings a link into {@code state} and returns its id. */
  private long link(NodeId peer, String state) {
    if (state.equals("inbound")) {
      incoming(peer, 7, 0, Optional.empty());
      return 7;
    }
    handle(new LinkInput.Connect(peer, ADDRESS));
    var control = nextDial();
    if (!state.equals("connecting")) {
      handle(new LinkInput.HelloSent(control));
    }
    if (state.equals("up")) {
      var effects = handle(new LinkInput.DialSucceeded(control, peer, new FakeConnection(0)));
      handle(new LinkInput.DialSucceeded(first(Dial.class, effects), peer, new FakeConnection(1)));
    }
    return control.info().link();
  }

  private String offer(NodeId peer, Optional<Long> lostLink) {
    var effects = incoming(peer, 42, 0, lostLink);
    var accept = new LinkEffect.Accept(new FakeConnection(0));
    if (effects.getFirst() instanceof LinkEffect.Close close) {
      assertThat(effects).doesNotContain(accept);
      assertThat(handle(new LinkInput.Closed(close.link()))).contains(accept);
      return "replace";
    }
    return effects.contains(accept)
        ? "accept"
        : first(LinkEffect.Refuse.class, effects).code().name();
  }

  private List<LinkEffect> incoming(NodeId peer, long link, int lane, Optional<Long> lostLink) {
    var info = new LaneInfo(link, lane, 2, lostLink);
    return handle(new LinkInput.Incoming(peer, info, new Route.Direct(), new FakeConnection(lane)));
  }

  private List<LinkEffect> handle(LinkInput input) {
    return machine.handle(input, now);
  }

  private Dial nextDial() {
    now = machine.wakeNanos();
    return first(Dial.class, machine.tick(now));
  }

  private static <T> T first(Class<T> type, List<LinkEffect> effects) {
    return effects.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }

  private static LinkMachine machine(String name) {
    return new LinkMachine(id(name, 1), 1, LinkTimes.DEFAULT, new Random(1));
  }

  private static NodeId id(String name, long incarnation) {
    return new NodeId(new NodeName(name), incarnation);
  }
}
