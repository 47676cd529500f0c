package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.worker.Durability;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In a planned move, the old process and what it has begun end before the new one starts. */
class PlannedMoveTest {
  private final Scripted words = new Scripted();
  private final Queue<String> events = new ConcurrentLinkedQueue<>();

  /** Starts the worker, and returns its node. */
  private String start(TestCluster cluster) {
    words.write(cluster.worker(words.perId, "1"), "before");
    return cluster.nodeOf(words.perId, "1");
  }

  @ModeTest
  void the_successor_gets_the_names_of_the_old_process_and_of_its_children(Mode mode) {
    words.onStart =
        (worker, _) -> {
          Pid child = worker.self().spawnLink(self -> self.receive(Void.class));
          var _ = worker.names().register(new ProcessName("child"), child);
          var _ = worker.names().register(new ProcessName("second"), worker.self().pid());
        };
    try (var cluster = mode.start(2, words.perId)) {
      String source = start(cluster);

      var _ = cluster.node(source).fleet().drain();
      cluster.settle();

      assertThat(Stream.of("words/1", "second", "child").map(cluster::nodeOf))
          .doesNotContain(source);
    }
  }

  @Test
  void a_worker_that_exits_with_the_move_of_another_process_has_not_moved() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      var system = cluster.node(start(cluster)).system();
      var moved = new ExitReason.Moved(system.spawn(ProcessContext::receive));
      var end = system.watchExit(cluster.node().names().whereis("words/1").orElseThrow());
      var worker = cluster.worker(words.perId, "1");
      Pid other = system.spawn(ProcessContext::receive);
      words.run(worker, it -> it.self().link(other));
      cluster.settle();
      system.exit(other, moved);

      worker.cast(words.tell(turn -> turn.worker().self().exit(moved)));

      assertThat(end.await(Scripted.TIMEOUT)).containsInstanceOf(ExitReason.Shutdown.class);
      cluster.settle();
      assertThat(words.read(worker)).containsExactly("before");
    }
  }

  @Test
  void a_worker_without_a_stored_state_ends_after_the_children_of_its_start() {
    var type = words.declared.withDurability(new Durability.Never());
    words.onStart =
        (worker, _) -> {
          Pid parent = worker.self().pid();
          var traps = new CountDownLatch(1);
          var _ =
              worker
                  .self()
                  .spawnLink(
                      self -> {
                        self.trapExits(true);
                        traps.countDown();
                        var _ = self.receive();
                        events.add(self.system().isAlive(parent) ? "awaited" : "left behind");
                      });
          traps.await();
          events.add("started");
        };
    try (var cluster = TestCluster.start(2, type)) {
      var _ = cluster.node("a").fleet().start("job", type, "");

      var _ = cluster.node(cluster.nodeOf("job")).fleet().drain();
      cluster.settle();

      await().atMost(Scripted.TIMEOUT).until(() -> events.size() == 3);
      assertThat(events).containsExactly("started", "awaited", "started");
    }
  }

  @Test
  void a_linked_child_of_a_handler_keeps_running() {
    var child = new CompletableFuture<Pid>();
    try (var cluster = TestCluster.start(2, words.perId)) {
      var source = cluster.node(start(cluster));
      cluster
          .worker(words.perId, "1")
          .cast(
              words.tell(
                  turn ->
                      child.complete(
                          turn.worker().self().spawnLink(self -> self.receive(Void.class)))));
      Pid running = child.join();

      var _ = source.fleet().drain();
      cluster.settle();

      assertThat(source.fleet().stats().running()).isZero();
      assertThat(source.system().isAlive(running)).isTrue();
    }
  }

  @Test
  void a_terminate_that_hangs_loses_its_process_before_the_successor_starts() throws Exception {
    var gate = new Scripted.Gate();
    try (var cluster = TestCluster.start(2, words.perId)) {
      var source = cluster.node(start(cluster));
      Pid old = source.names().whereis("words/1").orElseThrow();
      words.onTerminate =
          (_, _) -> {
            gate.pass();
            events.add("terminate has returned");
          };
      words.onStart = (_, _) -> events.add(source.system().isAlive(old) ? "overlap" : "started");

      var _ = source.fleet().drain();
      gate.awaitEntered();
      assertThat(words.read(cluster.worker(words.perId, "1"))).containsExactly("before");
      gate.open();

      await().atMost(Scripted.TIMEOUT).until(() -> events.size() == 2);
      assertThat(events).containsExactly("started", "terminate has returned");
    }
  }

  @Test
  void a_call_that_has_followed_a_move_outlasts_the_failure_of_another_message() throws Exception {
    var gate = new Scripted.Gate();
    try (var cluster = TestCluster.start(3, words.perId)) {
      var source = cluster.node(start(cluster));
      Pid old = source.names().whereis("words/1").orElseThrow();
      var _ = source.fleet().drain();
      cluster.settle();
      var target = cluster.node(cluster.nodeOf("words/1"));
      var third =
          cluster.nodes().stream()
              .filter(it -> !it.equals(source) && !it.equals(target))
              .findAny()
              .orElseThrow();
      third
          .worker(words.perId, "1")
          .cast(
              words.tell(
                  turn -> {
                    gate.pass();
                    Scripted.fail(turn);
                  }));
      gate.awaitEntered();

      PendingReply<List<String>> call =
          ServerRef.of(third.system(), old)
              .ask(reply -> words.ask(reply, Scripted::replyWords), Scripted.TIMEOUT);
      cluster.settle();
      gate.open();

      assertThat(call.await(Scripted.TIMEOUT).orElseThrow()).containsExactly("before");
    }
  }

  @Test
  void a_terminate_that_throws_fails_no_call_that_moves() throws Exception {
    var reply = new CompletableFuture<ReplyTo<List<String>>>();
    try (var cluster = TestCluster.start(2, words.perId)) {
      var source = cluster.node(start(cluster));
      words.onTerminate =
          (_, _) -> {
            throw new IllegalStateException("cannot close");
          };
      var call =
          source
              .worker(words.perId, "1")
              .<List<String>>callAsync(
                  to -> words.ask(to, turn -> reply.complete(turn.reply())), Scripted.TIMEOUT);
      cluster.settle();

      var _ = source.fleet().drain();
      cluster.settle();
      reply.get().reply(List.of("late"));

      assertThat(call.get().orElseThrow()).containsExactly("late");
    }
  }
}
