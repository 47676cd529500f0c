package io.roster.junit;

import static io.roster.junit.Baskets.add;
import static io.roster.junit.Baskets.items;
import static io.roster.junit.Baskets.owner;
import static io.roster.junit.Baskets.spawnIdle;
import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.node.RosterNode;
import io.roster.node.locks.LockResult;
import io.roster.worker.Durability;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@RosterCluster(modules = Basket.class)
class ClusterFaultsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final WorkerType<Basket.State, Basket.Message, String> DECLARED =
      WorkerType.of("declared", Basket.class, String.class, (_, _) -> new Basket());

  private static List<String> ids(int count) {
    return IntStream.range(0, count).mapToObj(i -> "id" + i).toList();
  }

  private static RosterNode other(TestCluster cluster, String name) {
    return cluster.nodes().stream()
        .filter(node -> !node.id().name().value().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void states_survive_the_kill_of_all_nodes_but_one(TestCluster cluster) {
    ids(30).forEach(id -> add(cluster.worker(Basket.TYPE, id), id));

    cluster.kill("a");
    cluster.kill("b");

    assertThat(ids(30))
        .allSatisfy(id -> assertThat(items(cluster.worker(Basket.TYPE, id))).containsOnly(id));
    assertThat(cluster.node().membership().members())
        .extracting(Member::state)
        .containsExactly(MemberState.DEAD, MemberState.DEAD, MemberState.ALIVE);
  }

  @Test
  void states_are_lost_with_the_last_node() {
    try (var cluster = TestCluster.start(1, Basket.TYPE)) {
      add(cluster.worker(Basket.TYPE, "ada"), "book");

      cluster.kill("a");
      cluster.addNode("a");

      assertThat(items(cluster.worker(Basket.TYPE, "ada"))).isEmpty();
    }
  }

  @Test
  void a_declared_worker_runs_elsewhere_when_kill_returns() {
    try (var cluster = TestCluster.start(3, DECLARED)) {
      cluster.node().fleet().start(new ProcessName("stock"), "declared", "").orElseThrow();
      String first = cluster.nodeOf("stock");

      cluster.kill(first);

      assertThat(cluster.nodes())
          .hasSize(2)
          .allSatisfy(
              node ->
                  assertThat(owner(node, "stock").orElseThrow().nodeName().value())
                      .isNotEqualTo(first));
    }
  }

  @Test
  void workers_have_moved_when_a_join_or_a_leave_returns(TestCluster cluster) {
    ids(40).forEach(id -> add(cluster.worker(Basket.TYPE, id), id));

    var added = cluster.addNode();
    assertThat(added.id().name().value()).isEqualTo("d");
    assertThat(added.fleet().stats().movedIn()).isPositive();
    assertThat(added.fleet().workers())
        .hasSize(40)
        .allMatch(worker -> worker.pid().map(Pid::nodeName).equals(worker.belongsOn()));

    int running = added.fleet().stats().running();
    assertThat(added.leave().workersMoved()).isEqualTo(running);
    assertThat(cluster.node().membership().member(added.id().name()).map(Member::state))
        .contains(MemberState.LEFT);
    assertThat(cluster.node().fleet().workers()).allMatch(worker -> worker.pid().isPresent());
    assertThat(ids(40))
        .allSatisfy(id -> assertThat(items(cluster.worker(Basket.TYPE, id))).containsOnly(id));
  }

  @Test
  void a_leave_runs_terminate_and_a_kill_does_not(TestCluster cluster) {
    var terminated = new CopyOnWriteArrayList<String>();
    record Server(String node, List<String> terminated) implements GenServer<String, String> {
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
        terminated.add(node);
      }
    }
    List.of("a", "b").forEach(it -> cluster.node(it).system().start(new Server(it, terminated)));

    cluster.kill("a");
    cluster.leave("b");

    assertThat(terminated).containsExactly("b");
  }

  @ModeTest
  void a_monitor_fires_after_the_names_of_the_killed_node_are_free(Mode mode) {
    try (var cluster = mode.start(3)) {
      var a = cluster.node("a");
      Pid far = spawnIdle(cluster.node("b"));
      cluster.node("b").names().register("far", far);
      var seen = new CopyOnWriteArrayList<Object>();
      a.system()
          .spawn(
              self -> {
                self.monitor(far);
                seen.add(self.receive(Signal.Down.class).reason());
                seen.add(owner(a, "far").isPresent());
              });

      cluster.kill("b");

      assertThat(seen).containsExactly(new ExitReason.NoConnection(far.nodeName()), false);
    }
  }

  @Test
  void three_sides_continue_and_are_merged(TestCluster cluster) {
    add(cluster.worker(Basket.TYPE, "ada"), "before");
    cluster.split("a");
    cluster.split("b");
    assertThat(cluster).hasToString("[a | b | c]");
    for (String name : List.of("a", "b", "c")) {
      assertThat(add(cluster.node(name).worker(Basket.TYPE, "ada"), name)).isEqualTo(2);
    }

    cluster.heal();

    assertThat(items(cluster.worker(Basket.TYPE, "ada"))).containsOnly("before", "a", "b", "c");
    assertThat(cluster.nodes().stream().mapToInt(it -> it.fleet().stats().running()).sum()).isOne();
  }

  @Test
  void if_the_merge_function_throws_the_other_state_is_kept() throws Exception {
    var type =
        WorkerType.perId("plain", Basket.class, _ -> new Basket())
            .withMerge(
                (_, _) -> {
                  throw new IllegalStateException("a failure for the test");
                });
    try (var log = new NodeLog();
        var cluster = TestCluster.start(2, type)) {
      add(cluster.worker(type, "ada"), "before");
      cluster.split("b");
      add(cluster.node("a").worker(type, "ada"), "a");
      add(cluster.node("b").worker(type, "ada"), "b");

      cluster.heal();

      var kept = cluster.node().keptStates();
      assertThat(kept.list()).hasSize(1);
      var one = kept.list().getFirst();
      var lost = (Basket.State) kept.read(one.worker(), one.id()).orElseThrow();
      assertThat(List.of(lost.items(), items(cluster.worker(type, "ada"))))
          .containsExactlyInAnyOrder(Set.of("before", "a"), Set.of("before", "b"));
      ScriptedJob.until(() -> !log.linesWith("roster conflicts").isEmpty());
      assertThat(log.linesWith("roster conflicts").getFirst()).contains("plain/ada", one.id());
      assertThat(kept.discard(one.worker(), one.id())).isTrue();
      assertThat(kept.list()).isEmpty();
    }
  }

  @Test
  void unsaved_states_are_merged_when_heal_returns() {
    var type = Basket.TYPE.withDurability(new Durability.OnMove());
    try (var cluster = TestCluster.start(2, type)) {
      assertThat(items(cluster.worker(type, "ada"))).isEmpty();
      cluster.split("b");
      add(cluster.node("a").worker(type, "ada"), "a");
      add(cluster.node("b").worker(type, "ada"), "b");

      cluster.heal();

      assertThat(items(cluster.worker(type, "ada"))).containsOnly("a", "b");
    }
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void names_groups_and_locks_are_per_side_until_the_heal() {
    try (var cluster = Mode.startWithLocksOnEverySide(3)) {
      var a = cluster.node("a");
      var c = cluster.node("c");
      Pid onA = spawnIdle(a);
      Pid onC = spawnIdle(c);
      Pid memberOnC = spawnIdle(c);
      c.groups().join("all", memberOnC);
      var first = a.locks().tryLock("door").orElseThrow();
      assertThat(c.locks().tryLock("door")).isInstanceOf(LockResult.Busy.class);

      cluster.split("c");
      assertThat(a.groups().members("all")).isEmpty();
      var second = c.locks().tryLock("door").orElseThrow();
      a.names().register("leader", onA);
      c.names().register("leader", onC);
      assertThat(owner(a, "leader")).contains(onA);
      assertThat(owner(c, "leader")).contains(onC);

      cluster.heal();
      assertThat(a.groups().members("all")).containsExactly(memberOnC);
      assertThat(List.of(first.isHeld(), second.isHeld())).containsExactlyInAnyOrder(true, false);
      Pid winner = owner(a, "leader").orElseThrow();
      assertThat(cluster.nodes())
          .allMatch(node -> owner(node, "leader").orElseThrow().equals(winner));
      assertThat(a.system().isAlive(onA)).isEqualTo(winner.equals(onA));
      assertThat(c.system().isAlive(onC)).isEqualTo(winner.equals(onC));
    }
  }

  @Test
  void the_old_process_of_a_paused_node_never_replies_with_its_stale_state(TestCluster cluster) {
    add(cluster.worker(Basket.TYPE, "ada"), "before");
    String name = cluster.nodeOf(Basket.TYPE, "ada");
    var paused = cluster.node(name);
    var old =
        ServerRef.<Basket.Message>of(paused.system(), owner(paused, "basket/ada").orElseThrow());

    cluster.pause(name);
    var read = old.ask(Basket.Read::new);
    add(cluster.worker(Basket.TYPE, "ada"), "during");
    cluster.settle();
    assertThat(read.poll()).isEmpty();

    cluster.resume(name);

    assertThat(read.await(TIMEOUT).orElseThrow().items()).containsOnly("before", "during");
    assertThat(items(paused.worker(Basket.TYPE, "ada"))).containsOnly("before", "during");
    assertThat(paused.keptStates().list()).isEmpty();
  }

  @Test
  void a_paused_node_learns_of_a_restart_and_a_split_when_it_resumes(TestCluster cluster) {
    cluster.pause("a");
    cluster.kill("b");
    var restarted = cluster.addNode("b");
    cluster.split("c");
    assertThat(cluster.node("a").membership().members()).allMatch(Member::isUp);

    cluster.resume("a");

    assertThat(cluster.node("a").nodes().list()).containsExactly(restarted.id());
    assertThat(cluster.node("a").membership().members())
        .filteredOn(Member::isUp)
        .extracting(Member::id)
        .containsExactly(cluster.node("a").id(), restarted.id());
  }

  @Test
  void no_acknowledged_write_is_lost_while_faults_hit_steady_traffic(TestCluster cluster)
      throws Exception {
    var acknowledged = ConcurrentHashMap.<String>newKeySet();
    var writes = new Semaphore(0);
    var isOver = new AtomicBoolean();
    var a = cluster.node("a");
    var writers = new ArrayList<Thread>();
    for (String id : ids(3)) {
      Runnable write =
          () -> {
            for (int i = 0; !isOver.get(); i++) {
              // Most calls only read, which keeps the states small.
              String item = id + "/" + i / 50;
              CallResult<Integer> result =
                  a.worker(Basket.TYPE, id).call(reply -> new Basket.Add(item, reply), TIMEOUT);
              if (result instanceof CallResult.Replied) {
                acknowledged.add(item);
                writes.release();
              }
            }
          };
      writers.add(Thread.ofPlatform().daemon().start(write));
    }

    try {
      writes.acquire(100);
      cluster.kill("b");
      cluster.leave("c");
    } finally {
      isOver.set(true);
    }
    for (Thread writer : writers) {
      writer.join();
    }

    assertThat(ids(3).stream().flatMap(id -> items(a.worker(Basket.TYPE, id)).stream()))
        .containsAll(acknowledged);
  }

  @Test
  void a_process_that_waits_for_the_test_does_not_block_a_fault(TestCluster cluster) {
    var never = new CountDownLatch(1);
    cluster.node("b").system().spawn(_ -> never.await());

    cluster.split("b");

    assertThat(cluster.node("b").nodes().list()).isEmpty();
  }

  @Test
  void a_worker_that_cannot_restart_fails_the_test_with_its_name() {
    var isBroken = new AtomicBoolean();
    WorkerType<Basket.State, Basket.Message, String> type =
        WorkerType.of(
            "fragile",
            Basket.class,
            String.class,
            (_, _) -> {
              if (isBroken.get()) {
                throw new IllegalStateException("a failure for the test");
              }
              return new Basket();
            });
    try (var cluster = TestCluster.start(2, type)) {
      cluster.node().fleet().start(new ProcessName("stock"), "fragile", "").orElseThrow();
      String first = cluster.nodeOf("stock");
      String second = other(cluster, first).id().name().value();
      isBroken.set(true);

      assertThatThrownBy(() -> cluster.kill(first))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("expected worker stock to run on node " + second);
    }
  }

  @Test
  void a_state_that_cannot_be_encoded_is_rejected() {
    final class Opaque implements Worker<Thread, Basket.Message> {
      @Override
      public Thread initialState() {
        return Thread.currentThread();
      }

      @Override
      public Next<Thread> handle(Basket.Message message, Thread state) {
        return Next.proceed(state);
      }
    }
    var type = WorkerType.perId("opaque", Opaque.class, _ -> new Opaque());

    assertThatThrownBy(() -> TestCluster.start(1, type).close())
        .hasMessageContainingAll("node a cannot start", "opaque");
  }

  @Test
  void errors_say_what_was_expected(TestCluster cluster) {
    cluster.split("c");
    cluster.pause("b");
    String nodes = "[a, b (paused) | c]";

    assertThatThrownBy(() -> cluster.kill("x")).hasMessage("expected a node of %s, got: x", nodes);
    assertThatThrownBy(() -> cluster.resume("a"))
        .hasMessage("expected a paused node of %s, got: a", nodes);
    assertThatThrownBy(() -> cluster.leave("b"))
        .hasMessage("expected a running node of %s, got: b", nodes);
    assertThatThrownBy(() -> cluster.addNode("a")).hasMessageContaining("none of " + nodes);
    for (String[] names : new String[][] {{}, {"c"}, {"a", "b"}, {"a", "c"}}) {
      assertThatThrownBy(() -> cluster.split(names)).hasMessageContaining("some but not all");
    }
    assertThatThrownBy(() -> cluster.nodeOf("nobody")).hasMessageEndingWith("got: nobody");
    assertThatThrownBy(() -> cluster.advance(Duration.ofSeconds(-1))).hasMessageContaining("PT-1S");
    assertThatThrownBy(() -> cluster.node("a").adminAddress())
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("expected a node with ports");
    assertThatThrownBy(() -> TestCluster.start(0)).hasMessageContaining("one node or more");
  }
}
