package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.node.common.internal.Inline;
import io.roster.node.names.NamesCluster.NamesNode;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Faults that need a fake name store, transport or gossip. The contract is in the cluster tests.
 */
class NameTableFaultsTest {

  private static final ProcessName ORDERS = new ProcessName("orders");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final NamesOptions OPTIONS =
      NamesOptions.DEFAULT.withRegisterTimeout(TIMEOUT.multipliedBy(3));

  private final InMemoryNameStore store = new InMemoryNameStore();
  private final NamesCluster cluster = new NamesCluster(OPTIONS, _ -> store);
  private final NamesNode a = cluster.start("a");
  private final NamesNode b = cluster.start("b");

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void a_call_to_a_dead_node_fails_immediately() {
    var pid = a.spawn();
    a.names().register(ORDERS, pid);
    a.names().close();
    var given = CompletableFuture.supplyAsync(() -> b.names().unregister(ORDERS, pid));
    await().during(Duration.ofMillis(300)).until(() -> !given.isDone());

    cluster.split(a);

    assertThat(given).succeedsWithin(TIMEOUT).isEqualTo(false);
  }

  @Test
  void a_registration_on_a_dead_node_completes_on_the_names_thread_and_can_be_retried() {
    var options = NamesOptions.DEFAULT.withRegisterTimeout(Duration.ofMinutes(1));
    try (var slow = new NamesCluster(options, _ -> new SilentStore())) {
      var caller = slow.start("caller");
      var ended = slow.start("ended");
      var pid = ended.spawn();
      eventually(() -> assertThat(caller.node().membership().members()).hasSize(2));
      var thread =
          caller
              .names()
              .registerAsync(ORDERS, pid, Map.of())
              .thenApply(_ -> Thread.currentThread().getName());

      slow.declareDead(ended);

      assertThat(thread).succeedsWithin(TIMEOUT).isEqualTo("names@caller");
      assertThat(caller.names().registerAsync(ORDERS, pid, Map.of()))
          .succeedsWithin(TIMEOUT)
          .isEqualTo(new Registration.Refused(ORDERS, "no link to node ended#1"));
    }
  }

  @Test
  void a_queued_claim_of_a_dead_node_is_never_visible() {
    var resume = new CompletableFuture<Boolean>();
    var visible = new CompletableFuture<Boolean>();

    var blocker = new ProcessName("blocker");
    a.names().register(new ProcessName("synced"), a.spawn());
    assertThat(b.names().await(new ProcessName("synced"), TIMEOUT)).isPresent();
    try (var _ = b.names().watch(blocker, (NameEvent.Listener & Inline) _ -> resume.join());
        var _ =
            b.names()
                .watch(
                    ORDERS,
                    (NameEvent.Listener & Inline)
                        _ -> visible.complete(b.names().whereis(ORDERS).isPresent()))) {
      a.names().register(blocker, a.spawn());
      a.names().register(ORDERS, a.spawn());
      cluster.declareDead(a);
      eventually(() -> assertThat(b.names().names()).isEmpty());

      resume.complete(true);

      assertThat(visible).succeedsWithin(TIMEOUT).isEqualTo(false);
    }
  }

  private void eventually(org.awaitility.core.ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).untilAsserted(assertion);
  }

  /** A store that never replies. */
  private static final class SilentStore implements NameStore {

    @Override
    public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {}

    @Override
    public void scan(Consumer<List<StoredName.Held>> found) {}

    @Override
    public void onRepair(Consumer<Predicate<ProcessName>> listener) {}

    @Override
    public void close() {}
  }
}
