package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.time.Ticker;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first node by name cannot start its Hazelcast member: its port is taken. */
@Timeout(120)
@Tag("slow")
class HazelcastFounderIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final InMemoryCluster cluster = new InMemoryCluster();
  private final List<HazelcastArbiter> arbiters = new ArrayList<>();
  private final long startNanos = Ticker.SYSTEM.nowNanos();
  private volatile boolean isClockRunning;

  @AfterEach
  void stop() {
    arbiters.forEach(HazelcastArbiter::close);
    cluster.close();
  }

  @Test
  void the_next_one_founds_and_the_first_joins_as_soon_as_the_port_is_free() throws IOException {
    int port = freePort();
    var first = start("a", port);
    HazelcastArbiter second;
    try (var _ = occupy(first)) {
      second = start("b", 0);
      await().atMost(TIMEOUT).until(second::isReady);
      assertThat(first.isReady()).isFalse();
      assertThat(first.address().getPort()).isEqualTo(port);
    }
    await().atMost(TIMEOUT).until(first::isReady);
    assertThat(first.members()).containsExactly("a#1", "b#1");
    await().atMost(TIMEOUT).until(() -> second.disagreement().isZero());
  }

  @Test
  void a_node_with_port_zero_tries_another_port() throws IOException {
    var only = start("a", 0);
    var chosen = only.address();
    try (var _ = occupy(only)) {
      await().atMost(TIMEOUT).until(only::isReady);
      assertThat(only.address()).isNotEqualTo(chosen);
    }
  }

  @Test
  void a_node_that_nobody_can_know_founds_while_its_clock_stands_still() throws IOException {
    var only = start("a", 0);

    only.foundAtOnce();

    await().atMost(TIMEOUT).until(only::isReady);
  }

  private HazelcastArbiter start(String name, int port) throws IOException {
    var options =
        HazelcastOptions.of(
            "founder-" + ProcessHandle.current().pid(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            Protection.SECRET_ONLY.security());
    Ticker ticker = () -> isClockRunning ? Ticker.SYSTEM.nowNanos() : startNanos;
    var arbiter =
        HazelcastArbiter.start(
            options, options.bind(), cluster.start(name, 1).membership(), ticker);
    arbiters.add(arbiter);
    return arbiter;
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /*
   * The port is still free, because a node waits a second of its clock before it founds a cluster.
   */
  private ServerSocket occupy(HazelcastArbiter arbiter) throws IOException {
    var address = arbiter.address();
    var socket = new ServerSocket(address.getPort(), 1, address.getAddress());
    isClockRunning = true;
    return socket;
  }
}
