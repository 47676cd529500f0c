package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.server.CallResult;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
final class FleetIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final TallyFleet tallies = new TallyFleet();
  private final FleetCluster cluster = tallies.cluster;

  @AfterEach
  void close() {
    tallies.close();
  }

  @Test
  void a_worker_runs_on_its_ring_node_and_is_reachable_from_every_node() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    Node c = cluster.start("c");

    List<ProcessName> names = tallies.startAll(a, 30);

    for (ProcessName name : names) {
      Pid pid = a.names.whereis(name).orElseThrow();
      assertThat(a.fleet.placeOf(name)).contains(pid.nodeName());
      assertThat(add(b, name, 1)).isEqualTo(1);
      assertThat(add(c, name, 2)).isEqualTo(2);
    }
    assertThat(perNode(a, names)).hasSize(3);
  }

  @Test
  void a_worker_whose_node_leaves_during_its_first_start_starts_on_another() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    cluster.awaitWorking();
    cluster.delays = (node, kind) -> node.equals(a) && kind == Kind.LOAD;
    List<ProcessName> names =
        IntStream.range(0, 20).mapToObj(i -> new ProcessName("late" + i)).toList();
    for (ProcessName name : names) {
      var _ = b.fleet.startAsync(name, "tally", "");
    }
    await().atMost(TIMEOUT).until(() -> names.stream().allMatch(b.fleet::isDesired));
    await().atMost(TIMEOUT).until(() -> !a.userProcesses().isEmpty());

    cluster.leave(a);

    tallies.awaitPlaced(b, names);
  }

  @Test
  void expired_calls_do_not_delay_the_next_caller() throws Exception {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    ProcessName name = tallies.startAll(a, 1).getFirst();
    Pid worker = a.names.whereis(name).orElseThrow();
    Node home = worker.nodeName().equals(a.id.name()) ? a : b;
    // The reply shows that no message of the start is left in the mailbox.
    assertThat(TallyLoad.numbers(home, name)).isEmpty();
    home.processes.suspend(worker);
    var given = new ArrayList<PendingReply<Integer>>();
    // A remote call's time starts again when it arrives, so the local calls must expire last.
    for (Node caller : List.of(home == a ? b : a, home)) {
      ServerRef<Tally.Message> tally = TallyLoad.server(caller, name);
      for (int i = 0; i < 10_000; i++) {
        long number = i;
        given.add(tally.ask(to -> new Tally.Add(number, to), Duration.ofSeconds(1)));
      }
      await()
          .atMost(TIMEOUT)
          .until(
              () -> home.processes.info(worker).orElseThrow().mailboxLength(),
              queued -> queued == given.size());
    }
    given.forEach(call -> assertThat(call.await(TIMEOUT)).isInstanceOf(CallResult.Failed.class));

    home.processes.resume(worker);

    // The expired calls were not handled, so this number is the first.
    assertThat(add(a, name, -1)).isOne();
    assertThat(home.processes.stats().expiredCalls()).isEqualTo(given.size());
  }

  @Test
  void while_the_store_rebalances_workers_move_only_for_a_drain() {
    Node a = cluster.start("a");
    List<ProcessName> names = tallies.startAll(a, 30);
    cluster.isStoreRebalancing = true;

    Node b = cluster.start("b");
    await().during(Duration.ofSeconds(2)).atMost(TIMEOUT).until(() -> a.fleet.moves().isEmpty());

    cluster.isStoreRebalancing = false;
    tallies.awaitPlaced(b, names);
    assertThat(perNode(b, names)).hasSize(2);

    cluster.isStoreRebalancing = true;
    assertThat(a.fleet.drain()).succeedsWithin(TIMEOUT.dividedBy(2));
  }

  @Test
  void a_second_start_returns_already_desired() {
    Node a = cluster.start("a");
    ProcessName name = new ProcessName("one");
    Pid pid = a.fleet.start(name, "tally", "").orElseThrow();

    assertThat(a.fleet.start(name, "tally", ""))
        .isEqualTo(new WorkerStart.AlreadyDesired("tally", Optional.of(pid)));
  }

  @Test
  void a_worker_is_not_desired_after_init_ignores_stops_or_throws() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    ProcessName name = new ProcessName("one");

    for (Node node : List.of(a, b)) {
      await().atMost(TIMEOUT).until(() -> node.fleet.workers().isEmpty());
      assertThat(node.fleet.start(name, "tally", "ignore")).isEqualTo(new WorkerStart.Ignored());
      assertThat(node.fleet.start(name, "tally", "refuse"))
          .isInstanceOfSatisfying(
              WorkerStart.Failed.class, f -> assertThat(f.reason()).contains("no such table"));
      assertThat(node.fleet.start(name, "tally", "throw"))
          .isInstanceOfSatisfying(
              WorkerStart.Failed.class, f -> assertThat(f.reason()).contains("init is broken"));
    }

    await().atMost(TIMEOUT).until(() -> b.fleet.workers().isEmpty());
    assertThat(a.fleet.start(name, "tally", "")).isInstanceOf(WorkerStart.Started.class);
  }

  @Test
  void invalid_input_is_reported_and_changes_nothing() {
    Node a = cluster.start("a");
    ProcessName name = new ProcessName("one");

    assertThat(a.fleet.start(name, "talley", ""))
        .isEqualTo(new WorkerStart.UnknownType("talley", a.fleet.types()));
    assertThat(a.fleet.start(name, "tally", new Object()))
        .isInstanceOf(WorkerStart.BadArguments.class);
    assertThat(a.fleet.stop(name)).isFalse();
    assertThat(a.fleet.workers()).isEmpty();
  }

  @Test
  void each_worker_of_a_dead_node_restarts_once_elsewhere() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    Node c = cluster.start("c");
    List<ProcessName> names = tallies.startAll(a, 200);

    cluster.kill(c);

    tallies.awaitPlaced(a, names);
    tallies.awaitPlaced(b, names);
    assertThat(perNode(a, names)).hasSize(2);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(a.fleet.stats().running() + b.fleet.stats().running()).isEqualTo(200));
    names.forEach(name -> assertThat(add(a, name, 7)).isPositive());
  }

  @Test
  void a_crashed_worker_starts_again_and_one_that_ended_normally_does_not() {
    Node a = cluster.start("a");
    ProcessName crashing = new ProcessName("crashing");
    ProcessName finishing = new ProcessName("finishing");
    Pid before = a.fleet.start(crashing, "tally", "").orElseThrow();
    a.fleet.start(finishing, "tally", "").orElseThrow();

    TallyLoad.server(a, crashing).cast(new Tally.Crash());
    TallyLoad.server(a, finishing).cast(new Tally.Finish());

    await()
        .atMost(TIMEOUT)
        .until(() -> a.names.whereis(crashing).filter(p -> !p.equals(before)).isPresent());
    await().atMost(TIMEOUT).until(() -> a.fleet.workers().size() == 1);
    await().atMost(TIMEOUT).until(() -> absent(a, finishing));
  }

  @Test
  void a_stopped_worker_ends_wherever_it_runs() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    List<ProcessName> names = tallies.startAll(a, 20);

    names.forEach(name -> assertThat(b.fleet.stop(name)).isTrue());

    await().atMost(TIMEOUT).until(() -> names.stream().allMatch(n -> absent(a, n)));
    await().atMost(TIMEOUT).until(() -> a.fleet.workers().isEmpty());
    assertThat(a.fleet.start(names.getFirst(), "tally", ""))
        .isInstanceOf(WorkerStart.Started.class);
  }

  @Test
  void monitors_of_a_moved_process_receive_the_new_pid() {
    Node a = cluster.start("a");
    List<ProcessName> names = tallies.startAll(a, 20);
    Map<ProcessName, Pid> before = pids(a, names);
    var ends = new ConcurrentHashMap<ProcessName, ExitReason>();
    before.forEach((name, pid) -> a.processes.whenExited(pid, reason -> ends.put(name, reason)));

    Node b = cluster.start("b");

    await().atMost(TIMEOUT).until(() -> b.fleet.stats().movedIn() > 0);
    tallies.awaitPlaced(a, names);
    Map<ProcessName, ExitReason> expected = new HashMap<>();
    pids(a, names)
        .forEach(
            (name, pid) -> {
              if (!before.containsValue(pid)) {
                expected.put(name, new ExitReason.Moved(pid));
              }
            });
    assertThat(expected).isNotEmpty();
    await().atMost(TIMEOUT).until(() -> ends.equals(expected));
  }

  @Test
  void a_monitor_of_a_name_fires_when_the_worker_ends_and_not_when_it_moves() {
    Node a = cluster.start("a");
    List<ProcessName> names = tallies.startAll(a, 20);
    var isMonitoring = new CompletableFuture<Boolean>();
    var reasons = new CopyOnWriteArrayList<ExitReason>();
    a.processes.spawn(
        self -> {
          names.forEach(name -> self.monitor(new Via(a.names, name)));
          isMonitoring.complete(true);
          while (self.receive() instanceof Signal.Down down) {
            reasons.add(down.reason());
          }
        });
    assertThat(isMonitoring).succeedsWithin(TIMEOUT);
    Node b = cluster.start("b");
    await().atMost(TIMEOUT).until(() -> b.fleet.stats().movedIn() > 0);
    tallies.awaitPlaced(a, names);
    // A monitor follows when the old process exits, which can be after the name has moved.
    List<Pid> moved =
        pids(a, names).values().stream().filter(pid -> pid.node().equals(b.id)).toList();
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                moved.stream().allMatch(pid -> b.processes.info(pid).orElseThrow().watchers() > 0));

    names.forEach(name -> TallyLoad.server(a, name).cast(new Tally.Finish()));

    await().atMost(TIMEOUT).until(() -> reasons.size() >= names.size());
    assertThat(reasons).containsOnly(ExitReason.normal());
  }

  @Test
  void workers_move_under_load_when_nodes_join_and_leave_and_lose_nothing() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    List<ProcessName> names = tallies.startAll(a, 60);
    try (var load = new TallyLoad(a, names, false)) {
      await().atMost(TIMEOUT).until(() -> load.acknowledged() > 500);

      Node c = cluster.start("c");
      await().atMost(TIMEOUT).until(() -> c.fleet.stats().movedIn() > 0);
      tallies.awaitPlaced(a, names);
      await().atMost(TIMEOUT).until(() -> b.fleet.stats().movesRunning() == 0);
      int afterJoin = load.acknowledged();
      await().atMost(TIMEOUT).until(() -> load.acknowledged() > afterJoin + 500);

      assertThat(b.fleet.drainProgress()).isEqualTo(new DrainReport(0, 0));
      var drain = b.fleet.drain();
      // Progress is visible before the drain completes.
      await().atMost(TIMEOUT).until(() -> b.fleet.drainProgress().moved() > 0);
      DrainReport drained = drain.orTimeout(60, TimeUnit.SECONDS).join();
      assertThat(b.fleet.drainProgress()).isEqualTo(drained);
      cluster.leave(b);
      assertThat(drained.ended()).isZero();
      assertThat(drained.moved()).isPositive();
      tallies.awaitPlaced(a, names);
      int afterLeave = load.acknowledged();
      await().atMost(TIMEOUT).until(() -> load.acknowledged() > afterLeave + 500);

      load.finish();
      assertThat(load.failures()).isEmpty();
      load.byName()
          .forEach((name, numbers) -> assertThat(TallyLoad.numbers(a, name)).isEqualTo(numbers));
    }
  }

  private static boolean absent(Node node, ProcessName name) {
    return node.names.whereis(name).isEmpty();
  }

  private static Map<ProcessName, Pid> pids(Node node, List<ProcessName> names) {
    return names.stream()
        .collect(Collectors.toMap(n -> n, n -> node.names.whereis(n).orElseThrow()));
  }

  private static Map<String, Long> perNode(Node node, List<ProcessName> names) {
    return names.stream()
        .collect(
            Collectors.groupingBy(
                n -> node.names.whereis(n).orElseThrow().nodeName().value(),
                TreeMap::new,
                Collectors.counting()));
  }

  private static int add(Node node, ProcessName name, long number) {
    return TallyLoad.server(node, name)
        .<Integer>call(replyTo -> new Tally.Add(number, replyTo), Duration.ofSeconds(10))
        .orElseThrow();
  }
}
