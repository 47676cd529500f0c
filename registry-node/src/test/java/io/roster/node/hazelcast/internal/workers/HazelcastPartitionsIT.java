package io.roster.node.hazelcast.internal.workers;

import static io.roster.node.fleet.internal.memory.StoreUser.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.memory.StoreUser;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.hazelcast.HazelcastMembers;
import io.roster.node.hazelcast.MemberFaults;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory store on real Hazelcast members, with fake gossip. */
@Timeout(300)
@Tag("slow")
class HazelcastPartitionsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<ProcessName> IDS =
      IntStream.range(0, 200).mapToObj(StoreUser::id).toList();

  private record Peer(InMemoryCluster.Node node, HazelcastArbiter arbiter, StoreUser user) {}

  private final InMemoryCluster cluster = new InMemoryCluster();
  private final List<Peer> peers = new ArrayList<>();

  @AfterEach
  void stop() {
    peers.forEach(peer -> peer.arbiter.close());
    cluster.close();
  }

  private Peer start(String name) throws IOException {
    var node = cluster.start(name, 1);
    var arbiter = HazelcastNameStoreIT.arbiter(node, Protection.SECRET_ONLY, Duration.ofSeconds(6));
    var peer = new Peer(node, arbiter, new StoreUser(name, arbiter.partitions()));
    peers.add(peer);
    awaitSide(peers);
    peer.user.survey();
    return peer;
  }

  private static void awaitSide(List<Peer> side) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                side.stream()
                    .allMatch(it -> it.arbiter.partitions().side().nodes().size() == side.size()));
  }

  private void awaitCopies() {
    await().atMost(TIMEOUT).until(() -> peers.stream().allMatch(it -> it.arbiter.hasAllCopies()));
  }

  private void crash(Peer peer) {
    peers.remove(peer);
    MemberFaults.terminate(peer.arbiter);
    peer.arbiter.close();
    cluster.crash(peer.node);
  }

  @Test
  void states_have_three_copies_and_outlast_every_node_that_had_them() throws IOException {
    Peer a = start("a");
    IDS.forEach(id -> a.user.write(id, id.value()));
    long bytes = a.arbiter.partitions().localBytes();
    Peer b = start("b");
    Peer c = start("c");
    Peer d = start("d");

    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                peers.stream().mapToLong(it -> it.arbiter.partitions().localBytes()).sum()
                    == 3 * bytes);
    for (Peer peer : List.of(a, b, c)) {
      awaitCopies();
      crash(peer);
      awaitSide(peers);
    }

    assertThat(IDS).allSatisfy(id -> assertThat(d.user.read(id)).containsExactly(id.value()));
  }

  @Test
  void no_write_or_read_is_confirmed_before_a_backup_has_answered() throws IOException {
    Peer a = start("a");
    start("b");
    a.user.write(id(1), "one");
    awaitCopies();
    var changes =
        List.of(
            a.user.change(id(1), Change.Kind.CONFIRM, ""),
            a.user.change(id(1), Change.Kind.PUT, "two"));
    String key = keyOf(id(1));
    var released = new CountDownLatch(1);
    try {
      HazelcastMembers.blockBackups(key, released);
      for (Change change : changes) {
        assertThatThrownBy(() -> a.user.store.commit(List.of(change)))
            .isInstanceOf(StoreException.class);
      }
    } finally {
      released.countDown();
    }

    assertThat(a.user.commit(changes.getLast().repeated())).isEqualTo(Change.Result.COMMITTED);
  }

  /** A key of Hazelcast in the partition of this id. */
  private static String keyOf(ProcessName id) {
    var partitions = HazelcastMembers.memberOf("a#1").getPartitionService();
    int partition = Keys.partition(StoreUser.shardOf(id));
    return Stream.iterate(0, i -> i + 1)
        .map(String::valueOf)
        .filter(it -> partitions.getPartition(it).getPartitionId() == partition)
        .findFirst()
        .orElseThrow();
  }

  /** The node id of the member with that copy of an id, as node a sees it. */
  private static String holder(ProcessName id, int replica) {
    var a = new HazelcastInternals(HazelcastMembers.memberOf("a#1"));
    var partition =
        a.node().getPartitionService().getPartition(Keys.partition(StoreUser.shardOf(id)));
    return Optional.ofNullable(partition.getReplicaAddress(replica)).flatMap(a::nodeAt).orElse("");
  }

  /** Without migrations, the third copy stays in its place when the second is gone. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void no_write_is_confirmed_before_the_third_copy_has_it(boolean isSecondGone) throws IOException {
    Peer a = start("a");
    start("b");
    Peer c = start("c");
    awaitCopies();
    ProcessName id =
        IDS.stream()
            .filter(it -> holder(it, 0).equals("a#1") && holder(it, 1).equals("c#1"))
            .findFirst()
            .orElseThrow();
    a.user.write(id, "one");
    if (isSecondGone) {
      HazelcastMembers.holdMigrations("a#1");
      crash(c);
      awaitSide(peers);
    }
    Change change = a.user.change(id, Change.Kind.PUT, "two");
    assertThat(holder(id, 2)).isEqualTo("b#1");

    var released = new CountDownLatch(1);
    try {
      HazelcastMembers.blockBackups(List.of(HazelcastMembers.memberOf("b#1")), keyOf(id), released);
      assertThatThrownBy(() -> a.user.store.commit(List.of(change)))
          .isInstanceOf(StoreException.class);
    } finally {
      released.countDown();
    }

    assertThat(a.user.commit(change.repeated())).isEqualTo(Change.Result.COMMITTED);
    Peer b = peers.get(1);
    List.copyOf(peers).stream().filter(it -> !it.equals(b)).forEach(this::crash);
    awaitSide(peers);
    assertThat(b.user.read(id)).containsExactly("two");
  }

  /** The second time, the smaller side cannot merge, and restarts its member. */
  @Test
  void both_sides_of_a_split_write_and_are_joined() throws IOException {
    Peer a = start("a");
    Peer b = start("b");
    Peer c = start("c");
    for (int round = 0; round < 2; round++) {
      ProcessName both = id(round);
      ProcessName theirs = id(10 + round);
      a.user.write(both, "common");
      a.user.write(theirs, "common");
      await()
          .atMost(TIMEOUT)
          .until(() -> c.arbiter.partitions().localBytes() == a.user.survey().bytes());
      awaitCopies();
      long version = c.arbiter.partitions().side().version();

      cluster.split(List.of(c.node));
      await()
          .atMost(TIMEOUT)
          .until(() -> a.arbiter.members().size() + c.arbiter.members().size() == 3);
      awaitSide(List.of(a, b));
      awaitSide(List.of(c));
      a.user.write(both, "a");
      c.user.write(both, "c");
      c.user.write(theirs, "c");
      if (round == 1) {
        HazelcastMembers.freeze("c#1");
      }
      cluster.heal();
      awaitSide(peers);

      assertThat(b.user.read(both)).containsExactlyInAnyOrder("a", "c");
      assertThat(b.user.read(theirs)).containsExactly("c");
      assertThat(c.arbiter.partitions().side().version()).isGreaterThan(version);
    }
  }
}
