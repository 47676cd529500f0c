package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.Hazelcast;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.hazelcast.internal.GossipDiscovery;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Attacks on the port of a Hazelcast member. */
@Timeout(120)
@ParameterizedClass
@EnumSource
@Tag("slow")
class HostilePeersIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long GROWTH_MAX = 50 * 1024 * 1024;

  private final Protection protection;
  private final InMemoryCluster cluster = new InMemoryCluster();
  private final List<HazelcastArbiter> arbiters = new ArrayList<>();
  private final List<Socket> strangers = new ArrayList<>();

  HostilePeersIT(Protection protection) {
    this.protection = protection;
  }

  @BeforeEach
  void start() throws IOException {
    join("a");
    join("b");
    awaitMembers();
  }

  @AfterEach
  void stop() throws IOException {
    for (var attacker : strangers) {
      attacker.close();
    }
    arbiters.forEach(HazelcastArbiter::close);
    cluster.close();
  }

  private void join(String name) throws IOException {
    arbiters.add(HazelcastNameStoreIT.arbiter(cluster.start(name, 1), protection));
  }

  private void awaitMembers() {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(arbiters)
                    .allMatch(arbiter -> arbiter.members().size() == arbiters.size()));
  }

  private Socket connect() throws IOException {
    var address = arbiters.getFirst().address();
    var attacker = new Socket(address.getAddress(), address.getPort());
    strangers.add(attacker);
    return attacker;
  }

  /** Sends these bytes and waits until the node has closed the connection. */
  private void assertRefused(byte[] bytes) throws IOException {
    var attacker = connect();
    attacker.setSoTimeout(20_000);
    attacker.getOutputStream().write(bytes);
    try {
      assertThat(attacker.getInputStream().readAllBytes().length).isLessThan(300);
    } catch (SocketException e) {
      // Closed with our bytes unread.
    }
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @ParameterizedTest
  @ValueSource(ints = {150_000_000, Integer.MAX_VALUE})
  void a_packet_header_with_a_huge_length_allocates_nothing(int size) throws IOException {
    long before = usedHeap();
    var members = Set.copyOf(HazelcastMembers.all());
    var packet =
        ByteBuffer.allocate(70)
            .put("HZC".getBytes(StandardCharsets.US_ASCII))
            .put((byte) 4)
            .putChar((char) 0)
            .putInt(0)
            .putInt(size);

    assertRefused(packet.array());

    assertThat(usedHeap() - before).isLessThan(GROWTH_MAX);
    assertThat(HazelcastMembers.all())
        .containsExactlyInAnyOrderElementsOf(members)
        .allMatch(member -> member.getLifecycleService().isRunning());
  }

  @Test
  void a_plain_hazelcast_member_neither_joins_nor_reads() {
    var self = new NodeId(new NodeName("x"), 1);
    var address = arbiters.getFirst().address();
    var config =
        HazelcastConfigs.config(
            HazelcastNameStoreIT.options(protection),
            self,
            new InetSocketAddress(address.getAddress(), freePort()),
            new GossipDiscovery(() -> List.of(address)));
    config.setProperty("hazelcast.max.join.seconds", "3");
    config.setProperty("hazelcast.logging.type", "none");

    assertThatThrownBy(() -> Hazelcast.newHazelcastInstance(config))
        .isInstanceOf(IllegalStateException.class);

    awaitMembers();
  }

  private static int freePort() {
    try (var socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void serialised_java_objects_and_random_bytes_are_refused() throws IOException {
    var object = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(object)) {
      out.writeObject(new HashMap<>());
    }
    assertRefused(object.toByteArray());
    var random = new Random(1);
    for (int i = 0; i < 100; i++) {
      var bytes = new byte[1 + random.nextInt(2000)];
      random.nextBytes(bytes);
      assertRefused(bytes);
    }
    awaitMembers();
  }

  @Test
  void a_node_can_join_despite_a_thousand_idle_connections() throws IOException {
    long before = usedHeap();
    for (int i = 0; i < 1000; i++) {
      connect();
    }

    join("c");

    awaitMembers();
    assertThat(usedHeap() - before).isLessThan(GROWTH_MAX);
  }
}
