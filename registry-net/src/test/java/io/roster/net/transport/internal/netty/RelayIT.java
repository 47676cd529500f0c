package io.roster.net.transport.internal.netty;

import static io.roster.net.transport.Lane.control;
import static io.roster.net.transport.Lane.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.Certificates;
import io.roster.net.transport.Lane;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RelayIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private LinkOptions options =
      LinkProbe.OPTIONS.withTimes(
          new LinkTimes(
              Duration.ofMillis(200),
              25,
              Duration.ofSeconds(10),
              Duration.ofMillis(20),
              Duration.ofMillis(200)));

  @AfterEach
  void close() throws Exception {
    for (var each : opened) {
      each.close();
    }
  }

  @Test
  void both_ends_count_the_bytes_of_a_link() throws Exception {
    var a = node("a");
    var b = node("b");
    connect(a, b, false);

    a.transport.sendHealth(b.id().name(), Lane.control(), ByteString.copyFrom(new byte[100_000]));

    await().atMost(TIMEOUT).until(() -> a.transport.movedBytes(b.id().name()) >= 100_000);
    await().atMost(TIMEOUT).until(() -> b.transport.movedBytes(a.id().name()) >= 100_000);
  }

  @Test
  void a_silent_data_lane_ends_the_link() throws Exception {
    var a = node("a");
    var cable = connect(a, node("b"), false);

    cable.silenceLastConnection();

    assertThat(a.next()).isEqualTo("down b#1");
    assertThat(a.next()).isEqualTo("up b#1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_cut_link_goes_through_a_third_node_and_returns_without_a_loss(
      boolean tls, @TempDir Path folder) throws Exception {
    if (tls) {
      CertificateAuthority.in(folder.resolve("authority"))
          .issue("node", CertificateAuthority.Role.NODE, folder.resolve("node"));
      options = options.withCertificates(Certificates.in(folder.resolve("node")));
    }
    var a = node("a");
    var b = node("b");
    var c = node("c");
    connect(a, c, false);
    connect(c, b, false);
    var cable = connect(a, b, false);

    cable.cut();

    assertThat(List.of(a.next(), a.next())).containsExactly("down b#1", "up b#1");
    assertThat(List.of(b.next(), b.next())).containsExactly("down a#1", "up a#1");
    assertThat(a.transport.relays()).isEqualTo(Map.of(b.id().name(), c.id().name()));
    assertThat(b.transport.relays()).isEqualTo(Map.of(a.id().name(), c.id().name()));
    exchange(a, b);

    cable.repair();
    while (!a.transport.relays().isEmpty() || !b.transport.relays().isEmpty()) {
      exchange(a, b);
    }
    exchange(a, b);

    c.close();
    assertThat(List.of(a.next(), b.next())).containsOnly("down c#1");
    exchange(a, b);
  }

  @Test
  void a_silent_link_is_rerouted_without_waiting_for_its_timeout() throws Exception {
    var times = options.times();
    options =
        options.withTimes(
            new LinkTimes(
                times.heartbeat(),
                10_000,
                times.handshake(),
                times.redialMin(),
                times.redialMax()));
    var a = node("a");
    var b = node("b");
    var c = node("c");
    connect(a, c, false);
    connect(c, b, false);
    connect(a, b, false).cut();
    var silence = Duration.ofSeconds(1);
    await().atMost(TIMEOUT).until(() -> a.transport.silentPeers(silence).equals(Set.of(b.id())));

    a.transport.reroute(b.id());

    assertThat(List.of(a.next(), a.next())).containsExactly("down b#1", "up b#1");
    assertThat(a.transport.relays()).isEqualTo(Map.of(b.id().name(), c.id().name()));
  }

  @Test
  void the_ends_of_a_chain_are_linked() throws Exception {
    var a = node("a");
    var b = node("b");
    var c = node("c");
    var d = node("d");
    connect(a, b, false);
    connect(b, c, false);
    connect(c, d, false);

    connect(b, d, true);
    connect(a, d, true);

    exchange(a, d);
  }

  @Test
  void a_dead_node_is_not_dialled_through_relays_until_it_returns() throws Exception {
    var a = node("a");
    var b = node("b");
    var c = node("c");
    connect(a, c, false);
    connect(c, b, false);
    var cable = connect(a, b, true);

    a.transport.disconnect(b.id(), "given up");

    assertThat(a.next()).isEqualTo("down b#1");
    await().during(Duration.ofSeconds(1)).atMost(TIMEOUT).until(a.events::isEmpty);
    a.transport.connect(b.id(), cable.address());
    assertThat(a.next()).isEqualTo("up b#1");
  }

  /**
   * Sends small and large frames both ways on the control lane and on data lanes, and expects them
   * in order.
   */
  private static void exchange(LinkProbe one, LinkProbe other) throws InterruptedException {
    var texts =
        IntStream.range(0, 1_000).mapToObj(i -> i + " ".repeat(i % 100 == 0 ? 20_000 : 0)).toList();
    for (var lane : List.of(control(), data(1), data(2), data(3))) {
      for (String text : texts) {
        one.send(other, lane, text);
        other.send(one, lane, text);
      }
      for (String text : texts) {
        assertThat(other.next()).isEqualTo(one.id() + " says " + text);
        assertThat(one.next()).isEqualTo(other.id() + " says " + text);
      }
    }
  }

  private LinkProbe node(String name) throws IOException {
    var node = LinkProbe.start(name, 1, options);
    opened.push(node);
    return node;
  }

  private Cable connect(LinkProbe from, LinkProbe to, boolean isCut) throws Exception {
    var cable = new Cable(to.transport.localAddress());
    opened.push(cable);
    if (isCut) {
      cable.cut();
    }
    from.transport.connect(to.id(), cable.address());
    assertThat(from.next()).isEqualTo("up " + to.id());
    assertThat(to.next()).isEqualTo("up " + from.id());
    return cable;
  }
}
