package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Envelope;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.proto.gossip.State;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real datagrams and streams on loopback. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
class MembershipIT {

  private final GossipNodes nodes = new GossipNodes();

  @AfterEach
  void end() {
    nodes.close();
  }

  @Test
  void nodes_find_each_other_through_one_seed() throws IOException {
    nodes.startAll("a", "b", "c", "d", "e");

    assertThat(nodes.node("e").members()).hasSize(5);
  }

  @Test
  void large_views_are_synced() throws IOException {
    // Unknown members that have left spread only through syncs.
    var often = GossipNodes.PATIENT.withSyncInterval(Duration.ofMillis(200));
    var a = nodes.start("a", 1, 0, settings -> settings.withOptions(often));
    var seed = a.self().gossipAddress();
    nodes.start("b", 1, 0, settings -> settings.withOptions(often).withSeeds(() -> List.of(seed)));
    nodes.awaitUp("a", "b");
    var gone = IntStream.range(0, 1_000).mapToObj("gone-%04d"::formatted).toList();

    tell(a, gone);
    awaitMembers("b", gone.size() + 2);
    tell(a, List.of("one-more"));

    awaitMembers("b", gone.size() + 3);
  }

  private void tell(GossipMembership node, List<String> gone) throws IOException {
    var rows = RawGossip.rows();
    for (String name : gone) {
      var member = RawGossip.newcomer().setState(State.STATE_LEFT);
      member.getIdBuilder().setName(name);
      rows.addRows(RawGossip.known(member));
    }
    try (var insider = Insider.opening(node.self().gossipAddress())) {
      var known = nodes.node("b").self();
      insider.send(new StreamMessage.Compare(known, new StreamMessage.Digest(-1, -1)));
      insider.receive();
      insider.send(RawGossip.message(rows));
      insider.receive();
    }
  }

  private void awaitMembers(String observer, int count) {
    await().atMost(GossipNodes.TIMEOUT).until(() -> nodes.node(observer).members().size() == count);
  }

  @Test
  void all_members_detect_a_crash() throws IOException {
    nodes.startAll("a", "b", "c", "d");

    nodes.kill("c");

    for (String name : List.of("a", "b", "d")) {
      nodes.awaitState(name, "c", MemberState.DEAD);
    }
    nodes.awaitUp("a", "b", "d");
  }

  @Test
  void a_node_that_leaves_is_not_declared_dead() throws Exception {
    nodes.startAll("a", "b", "c");

    boolean said = nodes.node("c").leave(GossipNodes.TIMEOUT);
    nodes.kill("c");

    assertThat(said).isTrue();
    nodes.awaitState("a", "c", MemberState.LEFT);
    nodes.awaitState("b", "c", MemberState.LEFT);
    await()
        .untilAsserted(
            () ->
                assertThat(nodes.events("a"))
                    .filteredOn(MemberEvent.Down.class::isInstance)
                    .singleElement()
                    .extracting(event -> event.member().state())
                    .isEqualTo(MemberState.LEFT));
  }

  @Test
  void a_split_is_detected_and_heals() throws IOException {
    nodes.startAll("a", "b", "c", "d", "e");

    nodes.cut(Set.of("a", "b"), Set.of("c", "d", "e"));
    for (String lost : List.of("c", "d", "e")) {
      nodes.awaitState("a", lost, MemberState.DEAD);
      nodes.awaitState("b", lost, MemberState.DEAD);
      nodes.awaitState(lost, "a", MemberState.DEAD);
      nodes.awaitState(lost, "b", MemberState.DEAD);
    }
    nodes.heal();

    nodes.awaitUp("a", "b", "c", "d", "e");
    // Only the members of the other side went down, once each.
    await()
        .untilAsserted(
            () ->
                assertThat(nodes.events("a"))
                    .filteredOn(MemberEvent.Down.class::isInstance)
                    .extracting(event -> event.member().id().name().value())
                    .containsExactlyInAnyOrder("c", "d", "e"));
    var detection = nodes.node("a").stats().detection();
    assertThat(detection.ends()).isEqualTo(3);
    assertThat(detection.suspicions()).isGreaterThanOrEqualTo(3);
    assertThat(detection.pings()).isPositive();
  }

  @Test
  void a_restart_under_the_same_name_goes_down_before_it_comes_up() throws IOException {
    nodes.startAll("a", "b", "c");
    int port = nodes.node("c").self().gossipAddress().getPort();
    nodes.kill("c");

    nodes.start("c", 2, port, nodes.node("a").self().gossipAddress());
    nodes.awaitUp("a", "b", "c");
    await()
        .atMost(GossipNodes.TIMEOUT)
        .until(
            () -> nodes.node("a").member(new NodeName("c")).orElseThrow().id().incarnation() == 2);

    await()
        .untilAsserted(
            () ->
                assertThat(nodes.events("a"))
                    .filteredOn(event -> event.member().id().name().value().equals("c"))
                    .filteredOn(
                        event ->
                            event instanceof MemberEvent.Up || event instanceof MemberEvent.Down)
                    .extracting(
                        event ->
                            event.getClass().getSimpleName()
                                + " "
                                + event.member().id().incarnation())
                    .containsExactly("Up 1", "Down 1", "Up 2"));
  }

  @Test
  void metadata_reaches_all_members() throws IOException {
    nodes.startAll("a", "b", "c");

    nodes.node("b").updateMetadata(old -> old.withArbiterReady(true).withWeight(3));

    await()
        .atMost(GossipNodes.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(List.of("a", "c"))
                    .allSatisfy(
                        name ->
                            assertThat(
                                    nodes
                                        .node(name)
                                        .member(new NodeName("b"))
                                        .orElseThrow()
                                        .metadata()
                                        .weight())
                                .isEqualTo(3)));
  }

  @Test
  void oversized_metadata_is_rejected() throws IOException {
    nodes.startAll("a", "b");
    var before = nodes.node("a").self();
    var roles = new TreeSet<String>();
    for (int i = 0; i < 60; i++) {
      roles.add("a-role-of-some-length-" + i);
    }

    assertThatThrownBy(() -> nodes.node("a").updateMetadata(old -> old.withRoles(roles)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected metadata of at most 512 bytes, got: ");

    assertThat(nodes.node("a").self()).isEqualTo(before);
  }

  @Test
  void roles_at_the_limit_leave_room_for_that_of_the_memory_store() throws IOException {
    nodes.startAll("a", "b");
    var full = withMemoryStore("r".repeat(165));

    nodes.node("a").updateMetadata(old -> full);

    await()
        .until(() -> nodes.node("b").members().stream().anyMatch(it -> it.metadata().equals(full)));
  }

  @Test
  void metadata_that_peers_would_drop_is_rejected() throws IOException {
    nodes.startAll("a");
    var threeBytesEach = withMemoryStore("€".repeat(165));

    assertThatThrownBy(() -> nodes.node("a").updateMetadata(old -> threeBytesEach))
        .hasMessageContaining("expected metadata of at most 512 bytes, got: 515");
  }

  private static NodeMetadata withMemoryStore(String role) {
    return NodeMetadata.PLAIN.withRoles(
        new TreeSet<>(Set.of(role, NodeMetadata.MEMORY_STORE_ROLE)));
  }

  @Test
  void each_metadata_change_raises_the_version() throws IOException {
    nodes.startAll("a", "b", "c");
    long before = nodes.node("b").self().version();

    for (int weight = 2; weight <= 20; weight++) {
      int next = weight;
      nodes.node("b").updateMetadata(old -> old.withWeight(next));
    }

    for (String name : List.of("a", "c")) {
      await()
          .atMost(GossipNodes.TIMEOUT)
          .until(
              () ->
                  nodes.node(name).member(new NodeName("b")).orElseThrow().metadata().weight()
                      == 20);
      assertThat(nodes.node(name).member(new NodeName("b")).orElseThrow().version())
          .isGreaterThanOrEqualTo(before + 19);
    }
  }

  @Test
  void a_port_in_use_is_reported_with_its_address() throws IOException {
    nodes.startAll("a");
    int port = nodes.node("a").self().gossipAddress().getPort();

    assertThatThrownBy(() -> nodes.start("b", 1, port))
        .isInstanceOf(BindException.class)
        .hasMessageContaining(Integer.toString(port));
  }

  @Test
  void a_node_with_another_key_or_cluster_name_cannot_join() throws IOException {
    nodes.startAll("a", "b");
    var seed = nodes.node("a").self().gossipAddress();

    nodes.start(
        "c",
        1,
        0,
        settings ->
            GossipSettings.of(
                    settings.self, "test", Keyring.of(GossipKey.generate()), settings.bind)
                .withSeeds(() -> List.of(seed)));
    nodes.start(
        "d",
        1,
        0,
        settings ->
            GossipSettings.of(settings.self, "other", settings.keyring, settings.bind)
                .withSeeds(() -> List.of(seed)));

    await()
        .atMost(GossipNodes.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(nodes.node("a").stats().rejected())
                    .matches(
                        counts ->
                            counts.getOrDefault(Rejection.UNKNOWN_KEY, 0L) > 0
                                && counts.getOrDefault(Rejection.FORGED, 0L) > 0));
    assertThat(nodes.node("a").members()).hasSize(2);
    assertThat(nodes.node("c").members()).hasSize(1);
    assertThat(nodes.node("d").members()).hasSize(1);
  }

  @Test
  void random_bytes_are_counted_and_ignored() throws IOException {
    nodes.startAll("a", "b");
    var target = nodes.node("a").self().gossipAddress();
    var random = new Random(7);

    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(200);
      for (int i = 0; i < 500; i++) {
        byte[] garbage = new byte[random.nextInt(2_000)];
        random.nextBytes(garbage);
        if (garbage.length > 0 && i % 2 == 0) {
          garbage[0] = Envelope.ENCRYPTED;
        }
        socket.send(new DatagramPacket(garbage, garbage.length, target));
      }
      assertThatThrownBy(() -> socket.receive(new DatagramPacket(new byte[2_000], 2_000)))
          .isInstanceOf(java.net.SocketTimeoutException.class);
    }
    try (var socket = new Socket(target.getAddress(), target.getPort())) {
      socket.setSoTimeout(10_000);
      byte[] garbage = new byte[64];
      random.nextBytes(garbage);
      garbage[0] = 0x7f;
      socket.getOutputStream().write(garbage);
      // The node sends only the challenge.
      assertThat(socket.getInputStream().readAllBytes()).hasSize(4 + Ciphers.CHALLENGE);
    }

    assertThat(
            nodes.node("a").stats().rejected().values().stream().mapToLong(Long::longValue).sum())
        .isGreaterThan(0);
    nodes.awaitUp("a", "b");
  }

  @Test
  void a_new_incarnation_exceeds_the_last_one_known_to_the_cluster(@TempDir Path directory)
      throws IOException {
    nodes.startAll("a");
    var seed = nodes.node("a").self().gossipAddress();
    nodes.start("b", 9_000_000_000_000L, 0, seed);
    nodes.awaitUp("a", "b");
    nodes.kill("b");
    var name = new NodeName("b");
    var memory = new NodeMemory(directory, name);
    var past = Clock.fixed(Instant.ofEpochMilli(5), ZoneOffset.UTC);
    var incarnations = new Incarnations("test", Keyring.of(GossipNodes.KEY), past);

    var choice =
        incarnations.choose(name, Optional.of(memory), List.of(seed), Duration.ofSeconds(20));
    var alone = incarnations.choose(name, Optional.of(memory), List.of(), Duration.ofSeconds(1));

    assertThat(choice.id().incarnation()).isGreaterThan(9_000_000_000_000L);
    assertThat(alone.id()).isGreaterThan(choice.id());
  }

  @Test
  void without_seeds_the_remembered_members_correct_an_old_incarnation(@TempDir Path directory)
      throws IOException {
    nodes.startAll("a");
    nodes.start("b", 9_000_000_000_000L, 0, nodes.node("a").self().gossipAddress());
    nodes.awaitUp("a", "b");
    nodes.kill("b");
    var name = new NodeName("b");
    var memory = new NodeMemory(directory, name);
    memory.save(new NodeId(name, 7), List.of(nodes.node("a").self()));
    var incarnations = new Incarnations("test", Keyring.of(GossipNodes.KEY), Clock.systemUTC());

    var choice = incarnations.choose(name, Optional.of(memory), List.of(), Duration.ofSeconds(20));

    assertThat(choice.id().incarnation()).isGreaterThan(9_000_000_000_000L);
  }

  @Test
  void a_superseded_node_is_notified() throws IOException {
    nodes.startAll("a", "b");
    var replacedBy = new CompletableFuture<NodeId>();
    var seed = nodes.node("a").self().gossipAddress();
    nodes.start(
        "c",
        5,
        0,
        settings -> settings.withSeeds(() -> List.of(seed)).onSuperseded(replacedBy::complete));
    nodes.awaitUp("a", "b", "c");
    var first = nodes.node("c");

    nodes.start("c", 6, 0, seed);

    assertThat(replacedBy.orTimeout(30, TimeUnit.SECONDS).join().incarnation()).isEqualTo(6);
    nodes.awaitUp("a", "b", "c");
    first.close();
  }

  @Test
  void known_addresses_survive_a_restart_on_disk(@TempDir Path directory) throws IOException {
    var memory = new NodeMemory(directory, new NodeName("b"));
    nodes.startAll("a");
    nodes.start(
        "b",
        1,
        0,
        settings ->
            settings
                .withMemory(memory)
                .withSeeds(() -> List.of(nodes.node("a").self().gossipAddress())));
    nodes.awaitUp("a", "b");
    nodes.kill("b");

    nodes.start("b", 2, 0, settings -> settings.withMemory(memory));

    nodes.awaitUp("a", "b");
  }

  @Test
  void nodes_that_all_left_rejoin_without_a_seed(@TempDir Path directory) throws Exception {
    var memory = new NodeMemory(directory, new NodeName("b"));
    var first = nodes.start("a", 1, 0).self().gossipAddress();
    nodes.start("b", 1, 0, settings -> settings.withMemory(memory).withSeeds(() -> List.of(first)));
    nodes.awaitUp("a", "b");
    nodes.node("a").leave(GossipNodes.TIMEOUT);
    nodes.kill("a");
    nodes.awaitState("b", "a", MemberState.LEFT);
    nodes.node("b").leave(GossipNodes.TIMEOUT);
    nodes.kill("b");

    nodes.start("a", 2, first.getPort());
    nodes.start("b", 2, 0, settings -> settings.withMemory(memory));

    nodes.awaitUp("a", "b");
  }
}
