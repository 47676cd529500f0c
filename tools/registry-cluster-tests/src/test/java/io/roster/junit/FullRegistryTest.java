package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.engine.LeasedNames;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** A leak on node a, in a cluster whose node c has the smallest heap. */
class FullRegistryTest {
  private static final int LIMIT = 200_000;
  private static final long TTL = Duration.ofMinutes(10).toMillis();
  private static final Map<String, String> LARGE = Map.of("k", "v".repeat(1_000));
  private static final String CAUSE = "that the heap of node c can hold";

  private final TestCluster cluster;
  private final GlobalNames names;
  private final RegistryService registry;
  private final Pid leaker;

  FullRegistryTest(Mode mode) {
    cluster = mode.start(3);
    names = cluster.node("a").names();
    registry = RegistryService.of(cluster.node("a").system());
    leaker = spawn("a");
  }

  @BeforeEach
  void shrink() {
    budget("c").setOwnLimit(LIMIT);
    await().atMost(Scripted.TIMEOUT).until(() -> budget("a").limitBytes() == LIMIT);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest
  void all_growth_is_refused_with_its_cause_until_names_are_released() throws Exception {
    String lease = ((RegistryReply.Opened) registry.open(TTL).join()).lease();
    assertThat(names.register("small", leaker)).isInstanceOf(Registration.Registered.class);
    leak();

    assertThat(names.updateMetadata("small", leaker, LARGE).toString()).contains(CAUSE);
    assertThat(cluster.node("b").names().register("from/another/node", leaker).toString())
        .contains(CAUSE);
    assertThat(cluster.node("a").locks().lock("new", Duration.ofDays(1)).toString())
        .contains(CAUSE);
    assertThat(
            registry
                .submit(new RegistryRequest.Acquire(lease, "new", false, LARGE, 0, 0))
                .join()
                .toString())
        .contains("FULL", CAUSE);
    assertThatThrownBy(
            () ->
                IntStream.range(0, 9)
                    .forEach(i -> cluster.node("a").groups().join("g" + i, leaker)))
        .hasMessageContaining(CAUSE);
    assertThat(budget("a").describe()).contains("\"app/jobs/\"");

    cluster.node("a").system().exit(leaker, ExitReason.killed());
    registry.submit(new RegistryRequest.Revoke(lease)).join();
    await()
        .atMost(Scripted.TIMEOUT)
        .until(() -> budget("a").usedBytes() + budget("c").usedBytes() == 0);
    assertThat(names.register("new", spawn("a"))).isInstanceOf(Registration.Registered.class);
  }

  @ModeTest
  void a_leak_stops_neither_a_transfer_nor_a_failover() {
    var service = new ProcessName("service");
    Pid successor = spawn("a");
    assertThat(names.register(service, spawn("b"), LARGE))
        .isInstanceOf(Registration.Registered.class);
    leak();

    cluster.kill("b");
    await()
        .atMost(Scripted.TIMEOUT)
        .until(
            () ->
                LeasedNames.of(cluster.node("a").system()).replica().table.row("service") == null);
    leak();

    assertThat(names.register(service, successor, LARGE))
        .isInstanceOf(Registration.Registered.class);
    assertThat(names.transfer(service, successor, leaker))
        .isInstanceOf(Registration.Registered.class);
    assertThat(names.updateMetadata(service, leaker, Map.of()))
        .isInstanceOf(Registration.Registered.class);
  }

  @ModeTest
  @Tag("slow")
  void a_process_with_very_many_names_gives_all_their_room_back() {
    budget("c").setOwnLimit(Long.MAX_VALUE);
    await().atMost(Scripted.TIMEOUT).until(() -> budget("a").limitBytes() > LIMIT);
    for (int i = 0; names.count("") <= 10_000; i += 100) {
      var _ =
          names.registerAll(
              IntStream.range(i, i + 100)
                  .boxed()
                  .collect(Collectors.toMap(it -> new ProcessName("n" + it), _ -> leaker)));
    }

    cluster.node("a").system().exit(leaker, ExitReason.killed());

    await().atMost(Scripted.TIMEOUT).until(() -> budget("c").usedBytes() == 0);
  }

  private void leak() {
    leak("app/jobs/", LARGE);
    leak("t", Map.of());
  }

  private void leak(String prefix, Map<String, String> metadata) {
    assertThat(
            IntStream.range(0, 1_000)
                .mapToObj(
                    i -> names.register(new ProcessName(prefix + i), leaker, metadata).toString())
                .anyMatch(it -> it.contains(CAUSE)))
        .isTrue();
  }

  private Pid spawn(String node) {
    return cluster.node(node).system().spawn(self -> self.receive(String.class));
  }

  private NameBudget budget(String node) {
    return NameBudget.of(cluster.node(node).system());
  }
}
