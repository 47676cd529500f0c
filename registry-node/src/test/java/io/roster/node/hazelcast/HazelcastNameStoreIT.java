package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.roster.core.time.Ticker;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.claim.Claims;
import io.roster.node.names.store.NameStore;
import io.roster.node.names.store.NameStoreContract;
import io.roster.node.names.store.StoreAnswer;
import io.roster.node.names.store.StoreOperation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HazelcastNameStoreIT implements NameStoreContract {

  private final InMemoryCluster cluster = new InMemoryCluster();
  private HazelcastArbiter first;
  private HazelcastArbiter second;

  static HazelcastOptions options(Protection protection) {
    return HazelcastOptions.of(
        "test-" + ProcessHandle.current().pid(),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        protection.security());
  }

  static HazelcastArbiter arbiter(InMemoryCluster.Node node, Protection protection)
      throws IOException {
    return arbiter(node, protection, Duration.ofSeconds(30));
  }

  static HazelcastArbiter arbiter(
      InMemoryCluster.Node node, Protection protection, Duration rebuildAfter) throws IOException {
    return HazelcastArbiter.start(
        options(protection).withRebuildAfter(rebuildAfter), node.membership(), Ticker.SYSTEM);
  }

  @BeforeAll
  void start() throws IOException {
    first = arbiter(cluster.start("a", 1), Protection.CERTIFICATES);
    second = arbiter(cluster.start("b", 1), Protection.CERTIFICATES);
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> first.members().size() == 2 && second.members().size() == 2);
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

  /** What runs ten times a second is always due within 100 ms; what runs once a second is not. */
  @Test
  void no_member_wakes_up_ten_times_a_second() {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () ->
                Hazelcast.getAllHazelcastInstances().stream()
                    .flatMap(it -> new HazelcastInside(it).scheduler().getQueue().stream())
                    .allMatch(it -> ((Delayed) it).getDelay(TimeUnit.MILLISECONDS) > 100));
  }

  /** Members of an earlier version fail a batch with an operation that they do not know. */
  @Test
  void a_name_is_looked_up_without_a_batch() {
    var member = Hazelcast.getAllHazelcastInstances().iterator().next();
    // Batches need the inside of a real instance.
    var without =
        HazelcastInstance.class.cast(
            Proxy.newProxyInstance(
                HazelcastInstance.class.getClassLoader(),
                new Class<?>[] {HazelcastInstance.class},
                (_, called, arguments) -> called.invoke(member, arguments)));
    try (var store = new HazelcastNameStore("earlier", () -> null, Runnable::run)) {
      store.use(without);

      assertThat(ask(store, new StoreOperation.Find(Claims.NAME)))
          .isEqualTo(new StoreAnswer.Released());
      assertThat(ask(store, take(Claims.claim("a", 1, 1))))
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
}
