package io.roster.node.hazelcast;

import static io.roster.node.fleet.internal.upgrade.format.Records.epoch;
import static io.roster.node.fleet.internal.upgrade.format.Records.state;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.hazelcast.partition.Partition;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Confirm;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Open;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Write;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.internal.workers.HazelcastRecordStore;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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

/** Real Hazelcast members with fake gossip. */
@Timeout(180)
@Tag("slow")
class HazelcastRecordStoreIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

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

  private static RecordAnswer ask(HazelcastArbiter arbiter, RecordOperation operation) {
    var answer = new CompletableFuture<RecordAnswer>();
    arbiter.keeper.stores.records.map().submit(operation, answer::complete);
    return answer.orTimeout(30, TimeUnit.SECONDS).join();
  }

  /** Retries after store failures, as a worker does. */
  private static RecordAnswer retry(HazelcastArbiter arbiter, RecordOperation operation) {
    return retry(arbiter, operation, Duration.ofMillis(100));
  }

  private static RecordAnswer retry(
      HazelcastArbiter arbiter, RecordOperation operation, Duration firstAfter) {
    return await()
        .pollDelay(firstAfter)
        .atMost(TIMEOUT)
        .until(
            () -> ask(arbiter, operation),
            answer ->
                !(answer instanceof RecordAnswer.Unavailable)
                    && !(answer instanceof RecordAnswer.Indeterminate));
  }

  private static WorkerRecord open(HazelcastArbiter arbiter, ProcessName name) {
    var open = new Open(name, 1, true, Optional.empty(), 0, epoch(1));
    return ((RecordAnswer.Opened) retry(arbiter, open)).record();
  }

  private static Write write(WorkerRecord known, String text) {
    var change = StateChange.between(known.state().orElse(ByteString.EMPTY), state(text));
    return new Write(
        known.name(), known.epoch(), known.version() + 1, change, List.of(), List.of());
  }

  private static List<ProcessName> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ProcessName("worker-" + i)).toList();
  }

  @Test
  void all_nodes_see_the_same_record() {
    var name = new ProcessName("orders");
    var opened = open(arbiters.get(0), name);

    assertThat(retry(arbiters.get(0), write(opened, "a")))
        .isEqualTo(new RecordAnswer.Stored(1, List.of()));

    var next = new Open(name, 1, false, Optional.of(epoch(1)), 0, epoch(2));
    var taken = (RecordAnswer.Opened) retry(arbiters.get(1), next);
    assertThat(taken.record().state()).contains(state("a"));
    assertThat(retry(arbiters.get(0), write(opened, "b")))
        .isEqualTo(new RecordAnswer.Superseded(epoch(2), true));
  }

  @Test
  void a_kept_state_is_found_from_any_node_until_it_is_discarded() {
    var name = new ProcessName("orders");
    var opened = open(arbiters.get(0), name);
    var branch = new WorkerRecord.Branch(epoch(2), 7, state("theirs"), true);
    var split =
        new WorkerRecord(
            name,
            1,
            epoch(3),
            1,
            opened.status(),
            List.of(),
            Optional.of(state("ours")),
            Optional.of(epoch(3)),
            List.of(branch));
    retry(arbiters.get(0), new RecordOperation.Restore(split));

    assertThat(arbiters.get(1).records().findKept())
        .flatExtracting(WorkerRecord::branches)
        .containsExactly(branch);

    retry(arbiters.get(1), new RecordOperation.Discard(name, epoch(2)));
    assertThat(arbiters.get(2).records().findKept()).isEmpty();
  }

  @Test
  void a_write_is_not_answered_before_a_backup_has_it() throws Exception {
    var name = new ProcessName("orders");
    var opened = open(arbiters.get(0), name);
    awaitPartitions(3);
    var released = new CountDownLatch(1);
    var answer = new CompletableFuture<RecordAnswer>();
    try {
      HazelcastMembers.blockBackups(name.value(), released);

      arbiters.get(0).keeper.stores.records.map().submit(write(opened, "a"), answer::complete);

      assertThat(answer.orTimeout(30, TimeUnit.SECONDS).join())
          .isInstanceOf(RecordAnswer.Indeterminate.class);
    } finally {
      released.countDown();
    }
    assertThat(retry(arbiters.get(0), write(opened, "a")))
        .isEqualTo(new RecordAnswer.Stored(1, List.of()));
  }

  @Test
  void a_partition_that_times_out_is_not_sent_everything_that_waits() {
    var name = new ProcessName("orders");
    var write = write(open(arbiters.get(0), name), "a");
    awaitPartitions(3);
    var released = new CountDownLatch(1);
    var answers = new ConcurrentLinkedQueue<RecordAnswer>();
    try {
      HazelcastMembers.blockBackups(name.value(), released);

      for (int i = 0; i < 1_000; i++) {
        arbiters.get(0).keeper.stores.records.map().submit(write, answers::add);
      }

      await().atMost(TIMEOUT).until(() -> answers.size() == 1_000);
    } finally {
      released.countDown();
    }
    long sent = answers.stream().filter(RecordAnswer.Indeterminate.class::isInstance).count();
    assertThat(sent).isBetween(1L, 500L);
  }

  @Test
  void no_write_waits_for_a_former_backup() throws Exception {
    awaitPartitions(3);
    // Hazelcast itself fails the operations on partitions of the failed member.
    var name = names(100).stream().filter(HazelcastRecordStoreIT::isStoredAtA).findAny().get();
    var opened = open(arbiters.get(0), name);
    var released = new CountDownLatch(1);
    var answer = new CompletableFuture<RecordAnswer>();
    try {
      HazelcastMembers.blockBackups(name.value(), released);
      byte[] before = bytesAtOwner(name);
      arbiters.get(0).keeper.stores.records.map().submit(write(opened, "a"), answer::complete);
      // A write that runs only after the split may have no backup to wait for.
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(TIMEOUT)
          .until(() -> !Arrays.equals(before, bytesAtOwner(name)));

      // The others get new replicas.
      cluster.split(List.of(nodes.get(2)));

      assertThat(answer.orTimeout(30, TimeUnit.SECONDS).join())
          .isEqualTo(new RecordAnswer.Indeterminate("a member has failed"));
    } finally {
      released.countDown();
    }
    assertThat(retry(arbiters.get(0), write(opened, "a")))
        .isEqualTo(new RecordAnswer.Stored(1, List.of()));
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
  void a_member_failure_loses_no_record() {
    var opened = new ArrayList<WorkerRecord>();
    for (var name : names(200)) {
      var open = new Open(name, 1, true, Optional.empty(), 0, epoch(1));
      var record = ((RecordAnswer.Opened) retry(arbiters.get(0), open, Duration.ZERO)).record();
      retry(arbiters.get(0), write(record, "a"), Duration.ZERO);
      opened.add(record);
    }
    awaitPartitions(3);

    MemberFaults.terminate(arbiters.get(2));

    for (var record : opened) {
      assertThat(retry(arbiters.get(0), write(record, "a")))
          .isEqualTo(new RecordAnswer.Stored(1, List.of()));
    }
  }

  @Test
  void a_failed_member_causes_repairs_of_its_own_partitions_only() {
    var names = names(100);
    open(arbiters.getFirst(), names.getFirst());
    awaitPartitions(3);
    var atA = names.stream().filter(HazelcastRecordStoreIT::isStoredAtA).toList();
    Set<ProcessName> repaired = ConcurrentHashMap.newKeySet();
    arbiters
        .get(1)
        .keeper
        .stores
        .records
        .map()
        .onRepair(affected -> repaired.addAll(names.stream().filter(affected).toList()));

    MemberFaults.terminate(arbiters.getFirst());
    arbiters.getFirst().close();
    cluster.crash(nodes.getFirst());

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(repaired).containsAll(atA));
    assertThat(repaired).hasSizeLessThan(names.size());
  }

  @Tag("merges")
  @Test
  void records_of_both_parts_are_joined_after_a_split() {
    var name = new ProcessName("orders");
    var common = stored(name, "a");

    split();

    retry(arbiters.get(0), write(common, "a b"));
    var other = (RecordAnswer.Opened) retry(arbiters.get(2), over(common));
    retry(arbiters.get(2), write(other.record(), "a c"));
    cluster.heal();
    awaitMembers(3);

    var branch = new WorkerRecord.Branch(epoch(1), 2, state("a b"), false);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(ask(arbiters.get(0), new Confirm(name, epoch(2), 2)))
                    .isEqualTo(new RecordAnswer.Stored(2, List.of(branch))));
  }

  @Test
  void records_that_a_broken_merge_has_lost_are_stored_again() {
    var names = names(20);
    names.forEach(name -> open(arbiters.getFirst(), name));
    var stores = arbiters.stream().map(a -> a.keeper.stores.records).toList();

    stores.forEach(HazelcastRecordStore::save);
    HazelcastMembers.memberOf("a#1").getMap("roster.workers.default").clear();
    stores.forEach(HazelcastRecordStore::repaired);

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(names)
                    .allSatisfy(
                        name ->
                            assertThat(ask(arbiters.getFirst(), new Confirm(name, epoch(1), 0)))
                                .isEqualTo(new RecordAnswer.Stored(0, List.of()))));
  }

  @Tag("merges")
  @Test
  void the_smaller_side_of_a_split_stores_records_until_its_merge_is_overdue() {
    var name = new ProcessName("orders");
    var common = stored(name, "a");
    split();
    var other = (RecordAnswer.Opened) retry(arbiters.get(2), over(common));
    arbiters.forEach(arbiter -> arbiter.relayed(_ -> true)); // prevents the merge

    cluster.heal();

    var write = write(other.record(), "a c");
    // Just after a failure, the store gives up on a batch that takes 250 ms.
    RecordAnswer answer =
        await()
            .pollDelay(Duration.ZERO)
            .atMost(TIMEOUT)
            .until(
                () -> ask(arbiters.get(2), write),
                it -> !(it instanceof RecordAnswer.Indeterminate));
    assertThat(answer).isEqualTo(new RecordAnswer.Stored(2, List.of()));

    await()
        .atMost(TIMEOUT)
        .until(() -> ask(arbiters.get(2), write) instanceof RecordAnswer.Unavailable);
  }

  /** A merge freezes the cluster and then saves its records, so it could miss a later write. */
  @Test
  void a_frozen_cluster_takes_no_write() {
    var common = stored(new ProcessName("orders"), "a");

    HazelcastMembers.freeze("a#1");

    assertThat(ask(arbiters.getFirst(), write(common, "a b")))
        .isInstanceOf(RecordAnswer.Unavailable.class);
  }

  /** Hazelcast stays split after gossip has healed. */
  @Test
  void a_part_without_most_nodes_answers_nothing_and_its_records_survive_its_restart() {
    var name = new ProcessName("orders");
    var common = stored(name, "a");
    split();
    var other = (RecordAnswer.Opened) retry(arbiters.get(2), over(common));
    retry(arbiters.get(2), write(other.record(), "a c"));
    HazelcastMembers.freeze("c#1"); // a frozen member does not merge

    cluster.heal();

    var confirm = new Confirm(name, epoch(2), 2);
    await()
        .atMost(TIMEOUT)
        .until(() -> ask(arbiters.get(2), confirm) instanceof RecordAnswer.Unavailable);
    assertThat(retry(arbiters.get(0), new Confirm(name, epoch(1), 1)))
        .isEqualTo(new RecordAnswer.Stored(1, List.of()));
    awaitMembers(3);
    assertThat(arbiters.get(2).rebuilds()).isEqualTo(1);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(ask(arbiters.get(0), confirm))
                    .isEqualTo(new RecordAnswer.Stored(2, List.of())));
  }

  @Test
  void only_the_record_of_a_worker_that_has_ended_expires() {
    var name = new ProcessName("orders");
    var known = stored(name, "a");
    assertThat(timeToLive(name)).isEqualTo(Long.MAX_VALUE);

    retry(arbiters.get(0), new RecordOperation.Close(name, known.epoch(), true));
    assertThat(timeToLive(name)).isEqualTo(Duration.ofDays(1).toMillis());

    retry(arbiters.get(0), new Open(name, 2, true, Optional.empty(), 0, epoch(2)));
    assertThat(timeToLive(name)).isEqualTo(Long.MAX_VALUE);
  }

  private static byte[] bytesAtOwner(ProcessName name) {
    var member = HazelcastMembers.memberOf("a#1");
    return (byte[]) requireNonNull(member.getMap(HazelcastConfigs.RECORDS_MAP).get(name.value()));
  }

  private static long timeToLive(ProcessName name) {
    return HazelcastMembers.memberOf("a#1")
        .getMap("roster.workers.default")
        .getEntryView(name.value())
        .getTtl();
  }

  private WorkerRecord stored(ProcessName name, String text) {
    var opened = open(arbiters.get(0), name);
    retry(arbiters.get(0), write(opened, text));
    return opened.written(state(text), List.of(), List.of());
  }

  private static Open over(WorkerRecord known) {
    return new Open(known.name(), 1, false, Optional.of(known.epoch()), 0, epoch(2));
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
