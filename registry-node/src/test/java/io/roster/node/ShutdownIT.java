package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.WorkerView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What SIGTERM does to nodes that an application embeds. */
@Timeout(180)
@Tag("slow")
class ShutdownIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int WORKERS = 20;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"b", "b c"})
  void workers_of_embedded_nodes_keep_their_state_at_sigterm(String embedded) throws Exception {
    var names = List.of(embedded.split(" "));
    try (var a = start("a");
        var app = app(a, names)) {
      app.ready();
      var workers = startWorkers(a);
      await().atMost(TIMEOUT).until(() -> nodesOfWorkers(a).size() == 1 + names.size());

      app.terminate();

      assertThat(app.exitCode()).as(app.err()).isEqualTo(128 + 15);
      await().atMost(TIMEOUT).until(() -> nodesOfWorkers(a).equals(List.of("a")));
      assertThat(workers).allSatisfy(name -> assertThat(count(a, name)).isEqualTo(replied(8)));
    }
  }

  @Test
  void workers_that_did_not_move_in_time_are_reported_as_stopped() throws Exception {
    try (var a = start("a")) {
      var options =
          NodeOptions.loopback("b", HostPort.of(a.gossipAddress()))
              .withStore("memory")
              .withDrainTimeout(Duration.ZERO);
      var b = RosterNode.builder(options).module(new CounterModule()).start();
      startWorkers(a);
      await()
          .atMost(TIMEOUT)
          .until(() -> nodesOfWorkers(a).size() == 2 && isSettled(a) && isSettled(b));
      int here = b.fleet().stats().running();
      // A suspended process cannot complete its move.
      b.fleet().workers().stream()
          .map(worker -> worker.pid().orElseThrow())
          .filter(pid -> pid.node().equals(b.id()))
          .forEach(b.system()::suspend);

      var report = b.leave();

      assertThat(report.workersMoved()).isZero();
      assertThat(report.workersStopped()).isEqualTo(here).isPositive();
    }
  }

  @Test
  void a_second_leave_waits_for_the_first_and_returns_its_report() throws Exception {
    var node = start("a");
    var mayEnd = new CountDownLatch(1);
    var ends = new CountDownLatch(1);
    node.system().start(new SlowToEnd(ends, mayEnd));
    var first = CompletableFuture.supplyAsync(node::leave, Executors.newCachedThreadPool());
    ends.await();

    var secondReport = new FutureTask<>(node::leave);
    var second = new Thread(secondReport);
    second.start();

    await().atMost(TIMEOUT).until(() -> second.getState() == Thread.State.WAITING);
    assertThat(secondReport).isNotDone();
    mayEnd.countDown();
    assertThat(secondReport.get()).isSameAs(first.get()).isSameAs(node.leave());
  }

  /** Blocks in terminate until released. */
  private record SlowToEnd(CountDownLatch ends, CountDownLatch mayEnd)
      implements GenServer<String, String> {

    @Override
    public Init<String> init(ProcessContext self) {
      return Init.ok("");
    }

    @Override
    public Next<String> handle(String message, String state) {
      return Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, String state) {
      ends.countDown();
      try {
        mayEnd.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Test
  void a_shutdown_hook_lasts_as_long_as_its_node_and_can_be_left_out() throws Exception {
    var left = start("a");
    var crashed = start("b");
    assertThat(shutdownHooks()).containsExactlyInAnyOrder("leave@a", "leave@b");

    left.close();
    crashed.crash();
    try (var _ =
        RosterNode.builder(NodeOptions.loopback("c").withStore("memory"))
            .withoutShutdownHook()
            .start()) {
      assertThat(shutdownHooks()).isEmpty();
    }
  }

  @Test
  void a_node_leaves_on_shutdown_while_its_start_actions_still_run() throws Exception {
    var hooks = new ArrayList<String>();

    try (var _ = startWith(_ -> hooks.addAll(shutdownHooks()))) {
      assertThat(hooks).containsExactly("leave@a");
    }
  }

  @Test
  void a_node_that_cannot_start_leaves_no_shutdown_hook() throws Exception {
    assertThatThrownBy(
            () ->
                startWith(
                    _ -> {
                      throw new IllegalStateException("no database");
                    }))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("no database");

    assertThat(shutdownHooks()).isEmpty();
  }

  private interface StartAction {
    void run(RosterNode node) throws Exception;
  }

  private static RosterNode startWith(StartAction action) throws NodeStartException {
    var module =
        new NodeModule() {
          @Override
          public void start(RosterNode node) throws Exception {
            action.run(node);
          }
        };
    return RosterNode.builder(NodeOptions.loopback("a").withStore("memory")).module(module).start();
  }

  /** Names of the threads that the JVM would start for nodes. */
  private static List<String> shutdownHooks() throws ReflectiveOperationException {
    var hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
    hooks.setAccessible(true);
    return ((Map<?, ?>) hooks.get(null))
        .keySet().stream()
            .map(hook -> ((Thread) hook).getName())
            .filter(name -> name.startsWith("leave@"))
            .toList();
  }

  private static RosterNode start(String name) throws NodeStartException {
    return RosterNode.builder(NodeOptions.loopback(name).withStore("memory"))
        .module(new CounterModule())
        .start();
  }

  private NodeJvm app(RosterNode seed, List<String> names) throws Exception {
    var arguments = new ArrayList<>(List.of(HostPort.of(seed.gossipAddress()).toString()));
    arguments.addAll(names);
    return NodeJvm.start(folder, EmbeddingApp.class, arguments.toArray(String[]::new));
  }

  /** Starts counters at 7 and adds 1, so that a lost state is detected. */
  private static List<ProcessName> startWorkers(RosterNode node) throws InterruptedException {
    var names = IntStream.range(0, WORKERS).mapToObj(i -> new ProcessName("worker-" + i)).toList();
    for (var name : names) {
      node.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(7)).orElseThrow();
      assertThat(node.names().await(name, TIMEOUT)).isPresent();
      assertThat(add(node, name, 1)).isEqualTo(replied(8));
    }
    return names;
  }

  private static boolean isSettled(RosterNode node) {
    var workers = node.fleet().workers();
    return workers.size() == WORKERS
        && workers.stream().allMatch(w -> w.pid().map(Pid::nodeName).equals(w.belongsOn()))
        && node.fleet().stats().movesRunning() == 0;
  }

  private static List<String> nodesOfWorkers(RosterNode node) {
    return node.fleet().workers().stream()
        .map(WorkerView::pid)
        .map(pid -> pid.map(found -> found.nodeName().value()).orElse("none"))
        .distinct()
        .sorted()
        .toList();
  }

  private static CallResult<Long> count(RosterNode node, ProcessName name) {
    return add(node, name, 0);
  }

  private static CallResult<Long> add(RosterNode node, ProcessName name, long amount) {
    return ServerRef.<CounterModule.Message>of(node.system(), new Via(node.names(), name))
        .call(replyTo -> new CounterModule.Add(amount, replyTo), TIMEOUT);
  }

  private static CallResult<Long> replied(long value) {
    return new CallResult.Replied<>(value);
  }
}
