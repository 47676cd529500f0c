package io.roster.node.hazelcast.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.memory.StoreUser;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.hazelcast.HazelcastMembers;
import io.roster.node.hazelcast.MemberFaults;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real Hazelcast members with fake gossip, and verdicts from the test. */
@Timeout(300)
@Tag("slow")
class SickMemberIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<ProcessName> IDS =
      IntStream.range(0, 100).mapToObj(StoreUser::id).toList();

  private record Peer(
      NodeName name,
      InMemoryCluster.Node node,
      HazelcastArbiter arbiter,
      SickNodes sick,
      StoreUser user) {

    HazelcastInternals member() {
      return new HazelcastInternals(HazelcastMembers.memberOf(name + "#1"));
    }

    CompletableFuture<StoreAnswer> take(ProcessName wanted) {
      var answer = new CompletableFuture<StoreAnswer>();
      var self = node.membership().self().id();
      var claim = Claim.first(wanted, 1, new Pid(self, 1), new RegistrationId(self, 1), Map.of());
      arbiter.store().submit(new StoreOperation.Take(claim, Set.of()), answer::complete);
      return answer;
    }
  }

  private final InMemoryCluster cluster = new InMemoryCluster();

  /** The first is the master. */
  private final List<Peer> peers = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    for (String name : List.of("a", "b", "c")) {
      var node = cluster.start(name, 1);
      var arbiter = HazelcastNameStoreIT.arbiter(node, Protection.SECRET_ONLY);
      var sick = new SickNodes();
      arbiter.follow(sick, () -> true);
      var user = new StoreUser(name, arbiter.partitions());
      peers.add(new Peer(new NodeName(name), node, arbiter, sick, user));
      awaitSide(peers);
      user.survey();
    }
    await().atMost(TIMEOUT).until(() -> peers.stream().allMatch(it -> it.arbiter.hasAllCopies()));
  }

  @AfterEach
  void stop() {
    peers.forEach(peer -> MemberFaults.terminate(peer.arbiter));
    peers.forEach(peer -> peer.arbiter.close());
    cluster.close();
  }

  private static void awaitSide(List<Peer> side) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                side.stream()
                    .allMatch(it -> HazelcastNameStoreIT.isUsable(it.arbiter, side.size())));
  }

  /** Tells only the others, and returns them. */
  private List<Peer> setAside(Peer sick) {
    var healthy = peers.stream().filter(it -> !it.equals(sick)).toList();
    healthy.forEach(it -> it.sick.setAside(Set.of(sick.name)));
    awaitSide(healthy);
    return healthy;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void a_node_stays_out_without_knowing_why_and_returns_and_no_write_is_lost(int index) {
    Peer sick = peers.get(index);
    IDS.forEach(id -> sick.user.write(id, "before"));

    Peer healthy = setAside(sick).getFirst();

    assertThat(IDS).allSatisfy(id -> assertThat(healthy.user.read(id)).containsExactly("before"));
    IDS.forEach(id -> healthy.user.write(id, "meanwhile"));
    await()
        .atMost(TIMEOUT)
        .during(Duration.ofSeconds(3))
        .until(() -> sick.arbiter.members().size() == 1 && healthy.arbiter.hasAllCopies());
    assertThat(sick.arbiter.partitions().side().nodes()).isEmpty();
    assertThat(sick.take(IDS.getFirst()).join()).isInstanceOf(StoreAnswer.Unavailable.class);

    sick.sick.setAside(Set.of(sick.name));
    await().atMost(TIMEOUT).until(() -> sick.arbiter.disagreement().isZero());
    assertThat(sick.arbiter.hasAllCopies()).isFalse();

    peers.forEach(it -> it.sick.setAside(Set.of()));

    awaitSide(peers);
    assertThat(IDS).allSatisfy(id -> assertThat(sick.user.read(id)).containsExactly("meanwhile"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void a_node_that_the_judges_spare_is_a_member_and_uses_the_store(int index) {
    Peer sick = peers.get(index);
    Peer healthy = setAside(sick).getFirst();

    var spared = new Diagnosis(Map.of(), Set.of(sick.name), Set.of(), Set.of(), Set.of(sick.name));
    peers.forEach(it -> it.sick.publish(spared));

    awaitSide(peers);
    IDS.forEach(id -> sick.user.write(id, "aside"));
    assertThat(IDS).allSatisfy(id -> assertThat(healthy.user.read(id)).containsExactly("aside"));
  }

  @Test
  void a_node_hands_over_what_it_has_written_before_it_knew_its_verdict() {
    Peer sick = peers.getLast();
    ProcessName id = IDS.getFirst();
    cluster.split(List.of(sick.node));
    var healthy = setAside(sick);
    awaitSide(List.of(sick));
    sick.user.write(id, "alone");

    sick.sick.setAside(Set.of(sick.name));
    assertThat(sick.take(id).join()).isInstanceOf(StoreAnswer.Unavailable.class);
    cluster.heal();

    StoreUser reader = healthy.getFirst().user;
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(reader.read(id)).contains("alone"));
    awaitSide(healthy);
    assertThat(reader.read(id)).containsExactly("alone");
  }

  @Test
  void a_dropped_master_that_still_lists_a_majority_grants_nothing_and_evicts_nobody() {
    Peer master = peers.getFirst();
    var healthy = setAside(master);

    master.member().suspect(List.of("b#1"));

    assertThat(IDS.stream().map(master::take).toList())
        .map(CompletableFuture::join)
        .noneMatch(StoreAnswer.Granted.class::isInstance);
    assertThat(healthy.getLast().arbiter.members()).containsExactly("b#1", "c#1");
  }

  @Test
  void a_probe_fails_if_only_hazelcast_does_not_reply() {
    Peer last = peers.getLast();
    var probe =
        new StoreProbe(last.node.membership(), () -> Optional.of(last.member()), _ -> false);
    assertThat(probe.probe(peers.getFirst().name)).succeedsWithin(TIMEOUT);

    setAside(last);

    assertThat(probe.probe(peers.getFirst().name)).failsWithin(TIMEOUT);
  }
}
