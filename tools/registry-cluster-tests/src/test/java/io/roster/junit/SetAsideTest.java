package io.roster.junit;

import static io.roster.junit.RosterCluster.DATABASE;
import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.ScriptedJob.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallResult;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Message;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.Fleet;
import io.roster.node.health.internal.SickNodes;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the workers do about a verdict from the test. */
class SetAsideTest {

  private static final NodeName C = new NodeName("c");
  private static final int BACKLOG = 200;

  private final Scripted words = new Scripted();
  private final Gate gate = new Gate();

  static Stream<Arguments> storesAndDurabilities() {
    return Stream.of(
        Arguments.of("", new Durability.OnMove()),
        Arguments.of("", new Durability.Interval(Duration.ofDays(1))),
        Arguments.of("", new Durability.EachAnswer()),
        Arguments.of(DATABASE, new Durability.OnMove()));
  }

  @ParameterizedTest
  @MethodSource("storesAndDurabilities")
  void a_busy_worker_leaves_and_returns_with_its_state_and_its_calls(
      String store, Durability durability) throws InterruptedException {
    var type = words.perId.withDurability(durability);
    try (var cluster = TestCluster.start(3, store, type)) {
      String id = idOnC(cluster, type);
      var worker = cluster.node("c").worker(type, id);
      words.write(worker, "before");
      var first = cluster.node("c").names().await(type.nameOf(id), TIMEOUT).orElseThrow();
      worker.cast(words.tell(_ -> gate.pass()));
      gate.awaitEntered();
      var handlers = new Semaphore(0);
      IntStream.range(0, BACKLOG).forEach(_ -> worker.cast(words.tell(_ -> handlers.acquire())));
      var waiting =
          worker.<List<String>>callAsync(
              reply -> words.ask(reply, Scripted::replyWords), Duration.ofDays(1));

      setAside(cluster, C);
      cluster.skip(Duration.ofSeconds(10));

      gate.open();

      // Now and then a held worker gets a turn, and the move must wait for that handler too.
      skipUntil(
          cluster,
          () -> {
            if (handlers.hasQueuedThreads() && handlers.availablePermits() == 0) {
              handlers.release();
            }
            return !cluster.node("c").system().isAlive(first);
          });
      assertThat(waiting).isNotDone();
      handlers.release(BACKLOG);
      assertThat(waiting)
          .succeedsWithin(TIMEOUT)
          .isEqualTo(new CallResult.Replied<>(List.of("before")));
      words.write(worker, "meanwhile");

      setAside(cluster);
      skipUntil(cluster, () -> cluster.nodeOf(type, id).equals("c"));
      assertThat(words.read(worker)).containsExactly("before", "meanwhile");
    }
  }

  enum Interruption {
    TARGET_DIES,
    TARGET_LEAVES,
    THIRD_NODE_DIES,
    VERDICT_ENDS
  }

  @ParameterizedTest
  @EnumSource
  void an_interrupted_hand_over_keeps_the_state_and_the_order_of_casts(Interruption event)
      throws InterruptedException {
    var type = words.perId.withDurability(new Durability.OnMove());
    try (var cluster = TestCluster.start(3, type)) {
      String id = idOnC(cluster, type);
      var fleet = cluster.node("c").fleet();
      var worker = fleet.worker(type, id);
      words.write(worker, "before");
      worker.cast(words.tell(_ -> gate.pass()));
      gate.awaitEntered();
      setAside(cluster, C);
      cluster.skip(Duration.ofSeconds(10));
      worker.cast(words.add("during"));
      String target = fleet.placeOf(type.nameOf(id)).orElseThrow().value();
      List<String> before = places(fleet, type);
      BooleanSupplier hasChanged = () -> !places(fleet, type).equals(before);
      stopAtGate(cluster.find("c").inbox, hasChanged);

      // A change of the cluster returns only after the move.
      var change =
          CompletableFuture.runAsync(
              () -> {
                switch (event) {
                  case TARGET_DIES -> cluster.kill(target);
                  case TARGET_LEAVES -> cluster.leave(target);
                  case THIRD_NODE_DIES -> cluster.kill(target.equals("a") ? "b" : "a");
                  case VERDICT_ENDS -> setAside(cluster);
                }
              },
              Thread::startVirtualThread);
      until(hasChanged::getAsBoolean);
      worker.cast(words.add("after"));
      gate.open();
      change.join();

      skipUntil(
          cluster,
          () -> cluster.nodeOf(type, id).equals("c") == (event == Interruption.VERDICT_ENDS));
      assertThat(words.read(worker)).containsExactly("before", "during", "after");
    }
  }

  @Test
  void a_node_keeps_the_workers_that_only_it_can_run() {
    var type = words.perId.withDurability(new Durability.OnMove()).withRole("big");
    var big = NodeOptions.loopback("c").withRoles(List.of("big"));
    try (var cluster = TestCluster.start(List.of(NodeOptions.loopback("a"), big), type)) {
      words.write(cluster.worker(type, "ada"), "before");

      setAside(cluster, C);

      cluster.skip(Duration.ofSeconds(10));
      assertThat(words.read(cluster.worker(type, "ada"))).containsExactly("before");
    }
  }

  @Test
  void a_node_keeps_a_worker_that_stores_no_state() {
    var type = words.declared.withDurability(new Durability.Never());
    try (var cluster = TestCluster.start(List.of(NodeOptions.loopback("c")), type)) {
      cluster.node().fleet().start("ada", type, "").orElseThrow();
      words.write(cluster.worker(type, "ada"), "before");
      cluster.addNode("a");

      setAside(cluster, C);
      cluster.skip(Duration.ofSeconds(10));

      assertThat(words.read(cluster.worker(type, "ada"))).containsExactly("before");
    }
  }

  @Test
  void a_node_finishes_its_running_job() throws InterruptedException {
    var jobs = new ScriptedJob();
    var slow =
        jobs.type(
            (_, input) -> {
              gate.pass();
              return input;
            });
    try (var cluster = TestCluster.start(2, jobs.owners, slow)) {
      jobs.start(cluster, "ada", slow, "x");
      gate.awaitEntered();
      var sick = new NodeName(jobs.attempts.getFirst().node());

      setAside(cluster, sick);
      cluster.advance(Duration.ofSeconds(10));

      gate.open();

      assertThat(jobs.awaitResults(cluster, "ada", 1)).containsExactly("x");

      assertThat(jobs.attempts).hasSize(1);
    }
  }

  /** Holds the cluster's thread, or a change could reach its time limit before the gate opens. */
  private void stopAtGate(ClusterLoop.Inbox inbox, BooleanSupplier when) {
    if (!when.getAsBoolean()) {
      inbox.after(Duration.ofMillis(100), () -> stopAtGate(inbox, when));
      return;
    }
    try {
      gate.pass();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static List<String> places(Fleet fleet, WorkerType<?, ?, ?> type) {
    return IntStream.range(0, 50)
        .mapToObj(i -> fleet.placeOf(type.nameOf("" + i)).toString())
        .toList();
  }

  private static String idOnC(TestCluster cluster, WorkerType<?, Message, ?> type) {
    return Stream.iterate(0, i -> i + 1)
        .map(String::valueOf)
        .filter(id -> cluster.node().fleet().placeOf(type.nameOf(id)).orElseThrow().equals(C))
        .findFirst()
        .orElseThrow();
  }

  private static void setAside(TestCluster cluster, NodeName... nodes) {
    cluster.nodes().forEach(node -> SickNodes.of(node.system()).setAside(Set.of(nodes)));
  }

  private static void skipUntil(TestCluster cluster, Callable<Boolean> condition) {
    until(
        () -> {
          cluster.skip(Duration.ofSeconds(1));
          return condition.call();
        });
  }
}
