package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Alias;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallException;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.supervisor.Restart;
import io.roster.core.time.SystemTimers;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Workers that their first message starts. */
final class PerIdIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The id is the tally's argument, so the id "throw" fails to start. */
  private static final WorkerType<Tally.State, Tally.Message, String> CART =
      WorkerType.perId("cart", Tally.class, worker -> new Tally(worker.id()))
          .withMerge(Tally::merge);

  private static final WorkerType<Tally.State, Tally.Message, String> BRIEF =
      WorkerType.perId("brief", Tally.class, _ -> new Tally(""))
          .withDurability(new Durability.OnMove())
          .withIdleTimeout(Duration.ofMillis(1));

  private static final WorkerType<Tally.State, Tally.Message, String> FEW =
      WorkerType.perId("few", Tally.class, _ -> new Tally("")).withIdsMax(2);

  private static final WorkerType<Tally.State, Tally.Message, String> PERIODIC =
      WorkerType.perId("periodic", Tally.class, _ -> new Tally(""))
          .withDurability(new Durability.Interval(Duration.ofMillis(20)));

  private final TallyFleet fleet = new TallyFleet(TIMEOUT, List.of(CART, BRIEF, FEW, PERIODIC));
  private final Node a = fleet.cluster.start("a");
  private final Node b = fleet.cluster.start("b");
  private final Node caller = fleet.cluster.start("caller", 0);

  @BeforeEach
  void awaitWorking() {
    fleet.cluster.awaitWorking();
  }

  @AfterEach
  void stop() {
    fleet.close();
  }

  private static int add(Node from, WorkerType<?, Tally.Message, ?> type, String id, long number) {
    CallResult<Integer> count =
        from.fleet.worker(type, id).call(reply -> new Tally.Add(number, reply), TIMEOUT);
    return count.orElseThrow();
  }

  private List<Long> numbers(WorkerType<?, Tally.Message, ?> type, String id) {
    return caller.fleet.worker(type, id).call(Tally.Numbers::new, TIMEOUT).orElseThrow();
  }

  private Node nodeOf(String name) {
    return caller.names.await(name, TIMEOUT).orElseThrow().node().equals(a.id) ? a : b;
  }

  private static boolean runsOn(Node node, ProcessName name) {
    return node.names.whereis(name).filter(pid -> pid.node().equals(node.id)).isPresent();
  }

  @Test
  void first_messages_from_all_nodes_at_once_start_one_worker_for_each_id() {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 60; i++) {
        int number = i;
        threads.execute(
            () -> add(List.of(a, b, caller).get(number % 3), CART, "id" + number / 3, number));
      }
    }

    for (long id = 0; id < 20; id++) {
      assertThat(numbers(CART, "id" + id))
          .containsExactlyInAnyOrder(3 * id, 3 * id + 1, 3 * id + 2);
    }
  }

  @Test
  void an_idle_worker_has_no_process_and_returns_with_its_state() {
    add(caller, BRIEF, "ada", 7);

    await().atMost(TIMEOUT).until(() -> a.userProcesses().isEmpty() && b.userProcesses().isEmpty());
    await().until(() -> caller.fleet.workers().getFirst().isIdle());

    assertThat(numbers(BRIEF, "ada")).containsExactly(7L);
  }

  @Test
  void casts_keep_their_order_while_the_worker_releases_and_retakes_its_name() {
    var ada = caller.fleet.worker(BRIEF, "ada");
    var ignored = ReplyTo.<Integer>of(caller.processes, new Alias(caller.id, 0));

    for (long number = 0; number < 100; number++) {
      ada.cast(new Tally.Add(number, ignored), TIMEOUT).orElseThrow();
      if (number % 10 == 0) {
        await()
            .pollInterval(Duration.ofMillis(1))
            .until(() -> caller.names.whereis(ada.name()).isEmpty());
      }
    }

    assertThat(numbers(BRIEF, "ada")).hasSize(100).isSorted();
  }

  @Test
  void after_a_crash_only_a_message_restarts_the_worker() {
    add(caller, CART, "ada", 7);
    Node failed = nodeOf("cart/ada");
    Node survivor = failed.equals(a) ? b : a;
    List<ProcessName> declared = fleet.startAll(caller, 10);
    assertThat(declared).anyMatch(name -> nodeOf(name.value()).equals(failed));

    fleet.cluster.kill(failed);

    // The declared workers show that the survivor has handled the failure.
    await().atMost(TIMEOUT).until(() -> declared.stream().allMatch(name -> runsOn(survivor, name)));
    assertThat(survivor.userProcesses()).hasSameSizeAs(declared);

    assertThat(numbers(CART, "ada")).containsExactly(7L);
  }

  @Test
  void an_idle_worker_whose_state_is_lost_does_not_start_empty() {
    add(caller, CART, "ada", 7);
    fleet.cluster.kill(nodeOf("cart/ada"));
    fleet.cluster.lose(caller, ShardId.of("cart", CART.nameOf("ada"), Keys.SHARDS));

    assertThatThrownBy(() -> numbers(CART, "ada"))
        .hasMessageContaining("state of worker cart/ada cannot be reached");
  }

  @Test
  void a_stopped_worker_starts_again_without_its_state() {
    add(caller, CART, "ada", 7);

    assertThat(caller.fleet.stop("cart/ada")).isTrue();
    await().until(() -> caller.names.whereis("cart/ada").isEmpty());

    assertThat(numbers(CART, "ada")).isEmpty();
  }

  @Test
  void a_call_right_after_a_normal_exit_goes_to_a_new_worker() {
    for (int round = 0; round < 20; round++) {
      assertThat(add(caller, CART, "ada", round)).isEqualTo(1);
      // Keeps the old process in its last phase until the next call has arrived there.
      var isClosing = new AtomicBoolean(true);
      fleet.cluster.delays = (_, kind) -> kind == Kind.DELETE && isClosing.getAndSet(false);
      caller.fleet.worker(CART, "ada").cast(new Tally.Finish());
    }
  }

  @Test
  void stopping_an_idle_worker_deletes_its_state() {
    add(caller, BRIEF, "ada", 7);
    await().atMost(TIMEOUT).until(() -> a.userProcesses().isEmpty() && b.userProcesses().isEmpty());

    caller.fleet.stop("brief/ada");

    await().atMost(TIMEOUT).until(() -> !caller.fleet.isDesired("brief/ada"));
    assertThat(numbers(BRIEF, "ada")).isEmpty();
  }

  @Test
  void a_type_refuses_new_ids_at_its_limit_until_a_worker_is_stopped() {
    add(caller, FEW, "ada", 1);
    add(caller, FEW, "joe", 1);

    assertThatThrownBy(() -> add(caller, FEW, "kim", 1))
        .hasMessageContaining("expected at most 2 ids");
    assertThat(add(caller, FEW, "ada", 2)).isEqualTo(2);

    caller.fleet.stop("few/joe");
    await().atMost(TIMEOUT).until(() -> !caller.fleet.isDesired("few/joe"));
    assertThat(add(caller, FEW, "kim", 1)).isEqualTo(1);
  }

  @Test
  void periodic_writes_leave_no_timers_behind() {
    var writes = new AtomicInteger();
    fleet.cluster.delays =
        (_, kind) -> {
          if (kind == Kind.PUT) {
            writes.incrementAndGet();
          }
          return false;
        };

    for (int number = 0; number < 30; number++) {
      int before = writes.get();
      add(caller, PERIODIC, "ada", number);
      await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(2)).until(() -> writes.get() > before);
    }

    assertThat(((SystemTimers) nodeOf("periodic/ada").processes.timers()).pending()).isLessThan(5);
  }

  @Test
  void a_list_of_workers_waits_for_a_failover_of_the_store() {
    add(caller, CART, "ada", 7);
    var failures = new AtomicInteger(3);
    fleet.cluster.delays = (_, kind) -> kind == Kind.SCAN && failures.getAndDecrement() > 0;

    assertThat(caller.fleet.workers()).hasSize(1);
  }

  @Test
  void a_node_knows_no_workers_before_it_has_found_the_store_and_after_it_has_closed() {
    add(caller, CART, "ada", 7);
    fleet.cluster.delays = (node, _) -> node.id.name().value().equals("new");
    Node joining = fleet.cluster.start("new", 0);
    fleet.cluster.kill(caller);

    for (Node node : List.of(joining, caller)) {
      assertThat(node.fleet.workers()).isEmpty();
      assertThat(node.fleet.isDesired("cart/joe")).isFalse();
      assertThat(node.fleet.admin().keptStates().list()).isEmpty();
    }
  }

  @Test
  void a_failed_init_fails_the_call_with_its_reason() {
    var result = caller.fleet.worker(CART, "throw").call(Tally.Numbers::new, TIMEOUT);

    assertThatThrownBy(result::orElseThrow)
        .hasMessageContainingAll("worker cart/throw cannot start", "init is broken")
        .isInstanceOfSatisfying(
            CallException.class, e -> assertThat(e.failure().certainlyNotRun()).isTrue());
  }

  @Test
  void a_reference_needs_a_registered_type_and_a_valid_id() {
    var unknown = WorkerType.perId("unknown", Tally.class, _ -> new Tally(""));

    assertThatThrownBy(() -> a.fleet.worker(unknown, "ada"))
        .hasMessageContaining("expected a module of node a to register worker type unknown");
    assertThatThrownBy(() -> Tally.type().nameOf("ada"))
        .hasMessageContaining("expected a type from WorkerType.perId");
    assertThatThrownBy(() -> a.fleet.worker(CART, "")).hasMessageContaining("expected an id");
    assertThatThrownBy(() -> CART.withDurability(new Durability.Never()))
        .hasMessageContaining("got: Never");
    assertThatThrownBy(() -> CART.withRestart(Restart.TEMPORARY))
        .hasMessageContaining("got: TEMPORARY");
  }
}
