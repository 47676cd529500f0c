package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.map.IMap;
import com.hazelcast.partition.Partition;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.StoreUser;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryOutcome;
import io.roster.proto.memory.wire.MemoryOutcome.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** What writes need of Hazelcast's internals. The members are real, and gossip is fake. */
@Timeout(180)
@Tag("slow")
class HazelcastWritesIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ProcessName NAME = new ProcessName("orders");
  private static final ProcessName CART = StoreUser.id(1);

  private final InMemoryCluster cluster = new InMemoryCluster();
  private final List<InMemoryCluster.Node> nodes = new ArrayList<>();
  private final List<HazelcastArbiter> arbiters = new ArrayList<>();

  @BeforeEach
  void start(TestInfo test) throws IOException {
    var rebuildAfter = Duration.ofSeconds(test.getTags().contains("merges") ? 30 : 6);
    for (var name : List.of("a", "b", "c")) {
      var node = cluster.start(name, 1);
      nodes.add(node);
      arbiters.add(HazelcastNameStoreIT.arbiter(node, Protection.SECRET_ONLY, rebuildAfter));
    }
    awaitMembers(3);
  }

  @AfterEach
  void stop() {
    arbiters.forEach(HazelcastArbiter::close);
    cluster.close();
  }

  private void awaitMembers(int count) {
    await()
        .atMost(TIMEOUT)
        .until(() -> arbiters.stream().allMatch(it -> HazelcastNameStoreIT.isUsable(it, count)));
  }

  private static void awaitPartitions(int owners) {
    var partitions = HazelcastMembers.memberOf("a#1").getPartitionService();
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                partitions.getPartitions().stream().map(Partition::getOwner).distinct().count()
                        == owners
                    && partitions.isClusterSafe());
  }

  private static StoreAnswer ask(HazelcastArbiter arbiter, StoreOperation operation) {
    var answer = new CompletableFuture<StoreAnswer>();
    arbiter.store().submit(operation, answer::complete);
    return answer.orTimeout(30, TimeUnit.SECONDS).join();
  }

  /** Retries after store failures, as a registration does. */
  private static StoreAnswer retry(HazelcastArbiter arbiter, StoreOperation operation) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(
            () -> ask(arbiter, operation),
            answer ->
                !(answer instanceof StoreAnswer.Unavailable)
                    && !(answer instanceof StoreAnswer.Indeterminate));
  }

  private static StoreOperation.Take take(ProcessName name, long serial) {
    var template = SampleClaims.claim("a", serial, 1);
    return new StoreOperation.Take(
        Claim.first(name, 1, template.owner(), template.id(), Map.of()), Set.of());
  }

  /** The names and the memory store have different guards. This asks that of the memory store. */
  private static Result askPartition(HazelcastArbiter arbiter) {
    var outcome = new CompletableFuture<MemoryOutcome>();
    var survey = MemoryCommand.newBuilder().setKind(MemoryCommand.Kind.SURVEY).build();
    arbiter.partitions().submit(new MemoryPartitions.Request(0, survey), outcome::complete);
    return outcome.orTimeout(30, TimeUnit.SECONDS).join().getResult();
  }

  private StoreUser user(int node) {
    var user = new StoreUser(nodes.get(node).id().name().value(), arbiters.get(node).partitions());
    user.survey();
    return user;
  }

  private static List<ProcessName> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ProcessName("worker-" + i)).toList();
  }

  @Test
  void a_write_is_not_answered_before_a_backup_has_it() throws Exception {

    awaitPartitions(3);
    var released = new CountDownLatch(1);
    var answer = new CompletableFuture<StoreAnswer>();
    try {
      HazelcastMembers.blockBackups(NAME.value(), released);

      arbiters.get(0).store().submit(take(NAME, 1), answer::complete);

      assertThat(answer.orTimeout(30, TimeUnit.SECONDS).join())
          .isInstanceOf(StoreAnswer.Indeterminate.class);
    } finally {
      released.countDown();
    }
    assertThat(retry(arbiters.get(0), take(NAME, 1))).isInstanceOf(StoreAnswer.Granted.class);
  }

  @Test
  void a_partition_that_times_out_is_not_sent_everything_that_waits() {

    awaitPartitions(3);
    var released = new CountDownLatch(1);
    var answers = new ConcurrentLinkedQueue<StoreAnswer>();
    try {
      HazelcastMembers.blockBackups(NAME.value(), released);

      for (int i = 0; i < 1_000; i++) {
        arbiters.get(0).store().submit(take(NAME, 1), answers::add);
      }

      await().atMost(TIMEOUT).until(() -> answers.size() == 1_000);
    } finally {
      released.countDown();
    }
    long sent = answers.stream().filter(StoreAnswer.Indeterminate.class::isInstance).count();
    assertThat(sent).isBetween(1L, 500L);
  }

  @Test
  void no_write_waits_for_a_former_backup() throws Exception {
    awaitPartitions(3);
    // Hazelcast itself fails the operations on partitions of the failed member.
    var name = names(100).stream().filter(HazelcastWritesIT::isStoredAtA).findAny().get();
    IMap<String, byte[]> entries = entriesAtA();
    var released = new CountDownLatch(1);
    var answer = new CompletableFuture<StoreAnswer>();
    try {
      HazelcastMembers.blockBackups(name.value(), released);
      arbiters.get(0).store().submit(take(name, 1), answer::complete);
      // A write that runs only after the split may have no backup to wait for.
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(TIMEOUT)
          .until(() -> entries.containsKey(name.value()));

      // The others get new replicas.
      cluster.split(List.of(nodes.get(2)));

      assertThat(answer.orTimeout(30, TimeUnit.SECONDS).join())
          .isEqualTo(new StoreAnswer.Indeterminate("a member has failed"));
    } finally {
      released.countDown();
    }
    assertThat(retry(arbiters.get(0), take(name, 1))).isInstanceOf(StoreAnswer.Granted.class);
  }

  @Test
  void a_migration_that_fails_after_a_join_is_retried_before_hazelcast_ends_its_pause()
      throws Exception {
    awaitPartitions(3);
    var retry = HazelcastMembers.failNextMigration();
    HazelcastMembers.prolongMigrationPauses(retry);

    arbiters.add(
        HazelcastNameStoreIT.arbiter(cluster.start("d", 1), Protection.SECRET_ONLY, TIMEOUT));

    assertThat(retry).succeedsWithin(TIMEOUT);
  }

  @Test
  void a_member_failure_loses_no_name() {
    var names = names(200);
    names.forEach(name -> retry(arbiters.get(0), take(name, 1)));
    awaitPartitions(3);

    MemberFaults.terminate(arbiters.get(2));

    for (var name : names) {
      assertThat(retry(arbiters.get(0), take(name, 2))).isInstanceOf(StoreAnswer.Taken.class);
    }
  }

  @Test
  void a_failed_member_causes_repairs_of_its_own_partitions_only() {
    var names = names(100);
    retry(arbiters.getFirst(), take(names.getFirst(), 1));
    awaitPartitions(3);
    var atA = names.stream().filter(HazelcastWritesIT::isStoredAtA).toList();
    Set<ProcessName> repaired = ConcurrentHashMap.newKeySet();
    arbiters
        .get(1)
        .store()
        .onRepair(affected -> repaired.addAll(names.stream().filter(affected).toList()));

    MemberFaults.terminate(arbiters.getFirst());
    arbiters.getFirst().close();
    cluster.crash(nodes.getFirst());

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(repaired).containsAll(atA));
    assertThat(repaired).hasSizeLessThan(names.size());
  }

  @Tag("merges")
  @Test
  void the_smaller_side_of_a_split_uses_its_states_until_its_merge_is_overdue() {
    user(0);
    split();
    user(2).write(CART, "c");
    arbiters.forEach(arbiter -> arbiter.relayed(_ -> true)); // prevents the merge

    cluster.heal();

    // Just after a failure, the store gives up on a batch that takes 250 ms.
    Result result =
        await()
            .pollDelay(Duration.ZERO)
            .atMost(TIMEOUT)
            .until(() -> askPartition(arbiters.get(2)), it -> it != Result.UNKNOWN);
    assertThat(result).isEqualTo(Result.DONE);

    await().atMost(TIMEOUT).until(() -> askPartition(arbiters.get(2)) == Result.UNAVAILABLE);
  }

  /** A merge freezes the cluster and then saves its copies, so it could miss a later write. */
  @Test
  void a_frozen_cluster_takes_no_command() {
    user(0).write(CART, "a");

    HazelcastMembers.freeze("a#1");

    assertThat(askPartition(arbiters.getFirst())).isEqualTo(Result.UNAVAILABLE);
  }

  /** Hazelcast stays split after gossip has healed. */
  @Test
  void a_part_without_most_nodes_answers_nothing_and_its_states_survive_its_restart() {
    StoreUser a = user(0);
    a.write(CART, "a");
    StoreUser c = user(2);
    await()
        .atMost(TIMEOUT)
        .until(() -> arbiters.get(2).partitions().localBytes() == a.survey().bytes());
    split();
    c.write(CART, "a c");
    HazelcastMembers.freeze("c#1"); // a frozen member does not merge

    cluster.heal();

    await().atMost(TIMEOUT).until(() -> askPartition(arbiters.get(2)) == Result.UNAVAILABLE);
    awaitMembers(3);
    assertThat(arbiters.get(2).rebuilds()).isEqualTo(1);
    assertThat(a.read(CART)).containsExactly("a c");
  }

  @Test
  void only_the_entry_of_a_released_name_expires() {
    var first = take(NAME, 1);
    retry(arbiters.get(0), first);
    assertThat(timeToLive(NAME)).isEqualTo(Long.MAX_VALUE);

    retry(arbiters.get(0), new StoreOperation.Release(NAME, first.candidate().id()));
    assertThat(timeToLive(NAME)).isEqualTo(Duration.ofDays(1).toMillis());

    retry(arbiters.get(0), take(NAME, 2));
    assertThat(timeToLive(NAME)).isEqualTo(Long.MAX_VALUE);
  }

  private static IMap<String, byte[]> entriesAtA() {
    return HazelcastMembers.memberOf("a#1").getMap(HazelcastConfigs.NAMES_MAP);
  }

  private static long timeToLive(ProcessName name) {
    return entriesAtA().getEntryView(name.value()).getTtl();
  }

  private static boolean isStoredAtA(ProcessName name) {
    var member = HazelcastMembers.memberOf("a#1");
    return member
        .getCluster()
        .getLocalMember()
        .equals(member.getPartitionService().getPartition(name.value()).getOwner());
  }

  /** Isolates the last node. */
  private void split() {
    await().atMost(TIMEOUT).until(arbiters.getFirst()::hasAllCopies);
    cluster.split(List.of(nodes.get(2)));
    await().atMost(TIMEOUT).until(() -> arbiters.get(2).members().equals(List.of("c#1")));
    await().atMost(TIMEOUT).until(() -> arbiters.get(0).members().size() == 2);
  }
}
