package io.roster.node.hazelcast.internal.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.impl.MapService;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Ticker;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.hazelcast.HazelcastMembers;
import io.roster.node.hazelcast.HazelcastOptions;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.NameStoreContract;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The contract of a name store on real members. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class HazelcastNameStoreIT implements NameStoreContract {

  private final InMemoryCluster cluster = new InMemoryCluster();
  private HazelcastArbiter first;
  private HazelcastArbiter second;

  public static HazelcastOptions options(Protection protection) {
    return HazelcastOptions.of(
        "test-" + ProcessHandle.current().pid(),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        protection.security());
  }

  public static HazelcastArbiter arbiter(InMemoryCluster.Node node, Protection protection)
      throws IOException {
    return arbiter(node, protection, Duration.ofSeconds(30));
  }

  public static HazelcastArbiter arbiter(
      InMemoryCluster.Node node, Protection protection, Duration rebuildAfter) throws IOException {
    var options = options(protection).withRebuildAfter(rebuildAfter);
    return HazelcastArbiter.start(options, options.bind(), node.membership(), Ticker.SYSTEM);
  }

  @BeforeAll
  void start() throws IOException {
    first = arbiter(cluster.start("a", 1), Protection.CERTIFICATES);
    second = arbiter(cluster.start("b", 1), Protection.CERTIFICATES);
    await().atMost(Duration.ofSeconds(60)).until(() -> isUsable(first, 2) && isUsable(second, 2));
  }

  /** An arbiter lists its members before its stores have the member. The partitions get it last. */
  public static boolean isUsable(HazelcastArbiter arbiter, int members) {
    return arbiter.members().size() == members
        && arbiter.partitions().side().nodes().size() == members;
  }

  @AfterAll
  void stop() {
    second.close();
    first.close();
    cluster.close();
  }

  @Override
  public NameStore store() {
    return first.store();
  }

  @Override
  public NameStore other() {
    return second.store();
  }

  /** A 10 Hz task would always be due within 100 ms. */
  @Test
  void no_member_wakes_up_ten_times_a_second() {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () ->
                HazelcastMembers.all().stream()
                    .flatMap(it -> new HazelcastInternals(it).scheduler().getQueue().stream())
                    .allMatch(it -> ((Delayed) it).getDelay(TimeUnit.MILLISECONDS) > 100));
  }

  @Test
  void a_name_is_looked_up_without_a_batch() {
    var member = HazelcastMembers.all().getFirst();
    // Batches fail on a proxy, because they use Hazelcast's internals.
    var without =
        HazelcastInstance.class.cast(
            Proxy.newProxyInstance(
                HazelcastInstance.class.getClassLoader(),
                new Class<?>[] {HazelcastInstance.class},
                (_, called, arguments) -> called.invoke(member, arguments)));
    try (var store = new HazelcastNameStore("unbatched", () -> null)) {
      store.use(without);

      assertThat(ask(store, new StoreOperation.Find(SampleClaims.NAME)))
          .isEqualTo(new StoreAnswer.Released());
      assertThat(ask(store, take(SampleClaims.claim("a", 1, 1))))
          .isInstanceOf(StoreAnswer.Unavailable.class);
    }
  }

  @Test
  void both_views_agree() {
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> {
              assertThat(first.disagreement()).isZero();
              assertThat(second.disagreement()).isZero();
            });
  }

  @Test
  void a_running_scan_does_not_block_registrations() {
    var scanning = new CompletableFuture<Boolean>();
    var resume = new CompletableFuture<Boolean>();
    var member = HazelcastMembers.memberOf("a#1");
    try (var store = new HazelcastNameStore("scanned", () -> null)) {
      store.use(member);
      var claims = localClaims(member);
      ask(store, take(claims.get(0)));
      var result =
          CompletableFuture.supplyAsync(
              () -> {
                store.scan(
                    _ -> {
                      scanning.complete(true);
                      resume.join();
                    });
                scanning.join();
                return ask(store, take(claims.get(1)));
              },
              Thread::startVirtualThread);
      try {
        assertThat(result)
            .succeedsWithin(Duration.ofSeconds(20))
            .isInstanceOf(StoreAnswer.Granted.class);
      } finally {
        resume.complete(true);
      }
    }
  }

  @Test
  void each_member_limits_its_tombstones_with_the_backups_and_tokens_still_grow() {
    var small = HazelcastMembers.memberOf("a#1");
    var large = HazelcastMembers.memberOf("b#1");
    try (var store = new HazelcastNameStore("trimmed", () -> null, 100_000);
        var other = new HazelcastNameStore("trimmed", () -> null, 300_000)) {
      store.use(small);
      other.use(large);
      var held = localClaims(small);
      held.forEach(claim -> ask(store, take(claim)));
      var orders = IntStream.range(0, 1_000).mapToObj(i -> order(i, 60_000)).toList();
      orders.forEach(claim -> store.submit(take(claim), _ -> {}));
      orders.forEach(claim -> ask(store, new StoreOperation.Release(claim.name(), claim.id())));

      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> bytes(small) < 100_000 && bytes(large) < 300_000);

      held.forEach(
          claim ->
              assertThat(ask(store, new StoreOperation.Find(claim.name())))
                  .isEqualTo(new StoreAnswer.Taken(claim)));
      for (int i = 0; i < orders.size(); i += 10) {
        var behind = (StoreAnswer.Granted) ask(other, take(order(i, 30_000)));
        assertThat(behind.claim().epoch()).isGreaterThan(orders.get(i).epoch());
      }
    }
  }

  @Test
  void a_member_without_room_for_a_merge_drops_its_held_names_and_tokens_still_grow() {
    var member = HazelcastMembers.memberOf("a#1");
    try (var store = new HazelcastNameStore("merging", () -> null)) {
      store.use(member);
      var claims = localClaims(member);
      Claim held = claims.getFirst().withEpoch(1_000_000);
      Claim released = claims.getLast();
      ask(store, take(held));
      ask(store, take(released));
      ask(store, new StoreOperation.Release(released.name(), released.id()));

      prepareMerge(member, 1_000_000);
      assertThat(ask(store, new StoreOperation.Find(held.name())))
          .isEqualTo(new StoreAnswer.Taken(held));
      prepareMerge(member, 1);

      assertThat(ask(store, new StoreOperation.Find(held.name())))
          .isEqualTo(new StoreAnswer.Released());
      assertThat(ask(store, new StoreOperation.WriteBack(released, Set.of())))
          .isInstanceOf(StoreAnswer.Ended.class);
      var behind = (StoreAnswer.Granted) ask(store, take(claims.getFirst()));
      assertThat(behind.claim().epoch()).isGreaterThan(held.epoch());
    }
  }

  private static void prepareMerge(HazelcastInstance member, long bytesMax) {
    var relief = new MergeRelief("merging", bytesMax);
    relief.init(new HazelcastInternals(member).node().getNodeEngine(), new Properties());
    var _ = relief.prepareMergeRunnable();
  }

  private static Claim order(int number, long millis) {
    var template = SampleClaims.claim("a", millis, 1);
    var name = new ProcessName("x".repeat(250) + number);
    return Claim.first(name, millis << 16, template.owner(), template.id(), Map.of());
  }

  /** Hazelcast's own estimate, for all replicas of a member. */
  private static long bytes(HazelcastInstance member) {
    MapService maps =
        new HazelcastInternals(member).node().getNodeEngine().getService(MapService.SERVICE_NAME);
    return IntStream.range(0, MemoryPartitions.COUNT)
        .mapToLong(
            it -> {
              var replica = maps.getMapServiceContext().getExistingRecordStore(it, "trimmed");
              return replica == null ? 0 : replica.getOwnedEntryCost();
            })
        .sum();
  }

  @Test
  void a_scan_reads_only_after_asking_whether_the_table_is_busy() {
    var member = HazelcastMembers.memberOf("a#1");
    try (var store = new HazelcastNameStore("yielding", () -> null)) {
      store.use(member);
      localClaims(member).forEach(claim -> ask(store, take(claim)));
      var steps = new ArrayList<String>();
      store.yieldWhile(
          () -> {
            steps.add("asked");
            return false;
          });

      store.scanNow(held -> steps.add("read " + held.size()));

      assertThat(steps).containsExactly("asked", "read 5");
    }
  }

  /** Five claims whose records {@code member} owns. */
  private List<Claim> localClaims(HazelcastInstance member) {
    await().atMost(Duration.ofSeconds(30)).until(first::hasAllCopies);
    var template = SampleClaims.claim("a", 1, 1);
    var local = member.getCluster().getLocalMember();
    return IntStream.range(0, 1_000)
        .mapToObj(i -> "n" + i)
        .filter(key -> local.equals(member.getPartitionService().getPartition(key).getOwner()))
        .limit(5)
        .map(key -> Claim.first(new ProcessName(key), 1, template.owner(), template.id(), Map.of()))
        .toList();
  }
}
