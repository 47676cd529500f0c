package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.Restart;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Message;
import io.roster.junit.Scripted.Script;
import io.roster.node.RosterNode;
import io.roster.worker.Durability;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler that throws fails only its own message. */
class HandlerFailureTest {

  private static final String NAME = "words/x";

  private final Scripted words = new Scripted();

  static Stream<Durability> stored() {
    return Stream.of(
        new Durability.EachAnswer(),
        new Durability.Interval(Duration.ofMinutes(1)),
        new Durability.OnMove());
  }

  static Stream<Throwable> throwables() {
    return Stream.of(
        new IllegalArgumentException("bad"),
        new IOException("bad"),
        new InterruptedException("bad"),
        new AssertionError("bad"),
        new StackOverflowError("bad"));
  }

  @ParameterizedTest(name = "local caller: {0}")
  @ValueSource(booleans = {true, false})
  void the_messages_behind_it_are_handled_once_and_in_order(boolean isLocal) throws Exception {
    try (var cluster = TestCluster.start(2, words.perId)) {
      RosterNode from = caller(cluster, isLocal);
      var worker = from.worker(words.perId, "x");
      var gate = new Gate();
      worker.cast(words.tell(_ -> gate.pass()));
      gate.awaitEntered();
      var expected = new ArrayList<String>();
      var good = new ArrayList<PendingReply<List<String>>>();
      var bad = new ArrayList<PendingReply<List<String>>>();
      for (int i = 0; i < 30; i++) {
        worker.cast(words.tell(Scripted::fail));
        worker.cast(words.add("w" + i));
        bad.add(ask(from, Scripted::fail));
        good.add(ask(from, Scripted::replyWords));
        expected.add("w" + i);
      }

      gate.open();

      for (int i = 0; i < 30; i++) {
        assertThat(good.get(i).await(TIMEOUT).orElseThrow()).isEqualTo(expected.subList(0, i + 1));
        assertThat(failureOf(bad.get(i).await(TIMEOUT)).toString()).contains("bad input for x");
      }
    }
  }

  @ParameterizedTest(name = "local caller: {0}")
  @ValueSource(booleans = {true, false})
  void messages_that_are_sent_during_restarts_keep_their_order(boolean isLocal) {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = caller(cluster, isLocal).worker(words.perId, "x");

      for (int i = 0; i < 1_000; i++) {
        var _ = worker.cast(words.add("w" + i), TIMEOUT).orElseThrow();
        if (i % 25 == 0) {
          var _ = worker.cast(words.tell(Scripted::fail), TIMEOUT).orElseThrow();
        }
      }

      assertThat(words.read(worker))
          .isEqualTo(IntStream.range(0, 1_000).mapToObj(i -> "w" + i).toList());
    }
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void its_caller_learns_the_exception(Throwable thrown) {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = caller(cluster, false).worker(words.perId, "x");

      var result =
          words.call(
              worker,
              _ -> {
                if (thrown instanceof Error error) {
                  throw error;
                }
                throw (Exception) thrown;
              });

      assertThat(failureOf(result))
          .isInstanceOfSatisfying(
              CallFailure.ServerDown.class,
              down ->
                  assertThat(down.reason()).isEqualTo(new ExitReason.Crashed(thrown.toString())));
      assertThat(words.read(worker)).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("stored")
  void nothing_of_it_is_stored_or_sent(Durability durability) {
    var type = words.perId.withDurability(durability);
    try (var cluster = TestCluster.start(2, type)) {
      var worker = cluster.worker(type, "x");
      var other = cluster.worker(type, "other");
      assertThat(words.read(other)).isEmpty();
      words.onStart = (context, _) -> context.subscribe("news/" + context.id());
      var listener = cluster.worker(type, "listener");
      assertThat(words.read(listener)).isEmpty();
      worker.cast(words.add("good"));

      var result =
          words.call(
              worker,
              turn -> {
                turn.words().add("half done");
                Scripted.replyWords(turn);
                turn.worker().worker(type, "other").cast(words.add("cast"));
                turn.worker().worker(type, "x").cast(words.add("to itself"));
                turn.worker().sendAfter(Duration.ZERO, words.add("timer"));
                turn.worker().publish("news/listener", words.add("published"));
                Scripted.fail(turn);
              });
      cluster.settle();

      assertThat(failureOf(result).toString()).contains("bad input");
      assertThat(words.read(worker)).containsExactly("good");
      cluster.leave(cluster.nodeOf(NAME));
      assertThat(words.read(worker)).containsExactly("good");
      assertThat(words.read(other)).isEmpty();
      assertThat(words.read(listener)).isEmpty();
    }
  }

  @Test
  void a_monitor_sees_the_crash_and_the_name_gets_a_new_process() {
    try (var cluster = TestCluster.start(2, words.perId)) {
      RosterNode remote = caller(cluster, false);
      Pid first = owner(cluster);
      var exits = cluster.nodes().stream().map(node -> node.system().watchExit(first)).toList();
      cluster.settle();

      remote.worker(words.perId, "x").cast(words.tell(Scripted::fail));

      assertThat(exits)
          .allSatisfy(
              exit -> assertThat(exit.await(TIMEOUT)).containsInstanceOf(ExitReason.Crashed.class));
      cluster.settle();
      assertThat(owner(cluster)).isNotEqualTo(first);
    }
  }

  @Test
  void many_failures_do_not_delay_a_declared_worker() {
    try (var cluster = TestCluster.start(2, words.declared)) {
      var _ = cluster.node().fleet().start(NAME, words.declared, "").orElseThrow();
      cluster.settle();
      ServerRef<Message> worker = ServerRef.of(cluster.node().system(), owner(cluster));

      // With a delay that doubles, these restarts would take longer than the timeout.
      for (int i = 0; i < 20; i++) {
        var _ = worker.cast(words.tell(Scripted::fail));
        var _ = worker.cast(words.add("good"));
      }

      assertThat(
              worker
                  .<List<String>>call(it -> words.ask(it, Scripted::replyWords), TIMEOUT)
                  .orElseThrow())
          .hasSize(20);
    }
  }

  @Test
  void an_interrupt_flag_that_a_handler_leaves_set_does_not_reach_the_next() throws Exception {
    try (var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      var gate = new Gate();
      worker.cast(words.tell(_ -> gate.pass()));
      worker.cast(words.tell(Scripted::fail)); // the next process takes the rest in one turn
      worker.cast(words.tell(_ -> Thread.currentThread().interrupt()));
      worker.cast(words.tell(turn -> turn.words().add("" + Thread.interrupted())));

      gate.open();

      assertThat(words.read(worker)).containsExactly("false");
    }
  }

  @Test
  void a_temporary_worker_ends() {
    var type = words.declared.withRestart(Restart.TEMPORARY);
    try (var cluster = TestCluster.start(1, type)) {
      var _ = cluster.node().fleet().start(NAME, type, "").orElseThrow();

      assertThat(failureOf(ask(cluster.node(), Scripted::fail).await(TIMEOUT)).toString())
          .contains("bad input");
      cluster.settle();

      assertThat(cluster.node().fleet().isDesired(NAME)).isFalse();
    }
  }

  @Test
  void a_worker_that_stores_nothing_keeps_its_mailbox_and_begins_again() {
    var type = words.declared.withDurability(new Durability.Never());
    try (var cluster = TestCluster.start(1, type)) {
      Pid first = cluster.node().fleet().start(NAME, type, "").orElseThrow();
      ServerRef<Message> worker = ServerRef.of(cluster.node().system(), first);

      var _ = worker.cast(words.add("before"));
      var _ = worker.cast(words.tell(Scripted::fail));
      var _ = worker.cast(words.add("after"));

      assertThat(
              worker
                  .<List<String>>call(it -> words.ask(it, Scripted::replyWords), TIMEOUT)
                  .orElseThrow())
          .containsExactly("after");
    }
  }

  @ParameterizedTest(name = "local caller: {0}")
  @ValueSource(booleans = {true, false})
  void a_caller_that_waits_for_a_later_reply_still_gets_it(boolean isLocal) throws Exception {
    try (var cluster = TestCluster.start(2, words.perId)) {
      RosterNode from = caller(cluster, isLocal);
      var deferred = new CompletableFuture<ReplyTo<List<String>>>();
      var waiting = ask(from, turn -> deferred.complete(turn.reply()));
      var worker = from.worker(words.perId, "x");

      worker.cast(words.tell(Scripted::fail));
      worker.cast(words.tell(_ -> deferred.get().reply(List.of("late"))));

      assertThat(waiting.await(TIMEOUT).orElseThrow()).containsExactly("late");
    }
  }

  @ParameterizedTest(name = "local caller: {0}")
  @ValueSource(booleans = {true, false})
  void a_call_that_only_a_timer_would_answer_fails_with_the_process(boolean isLocal) {
    try (var cluster = TestCluster.start(2, words.perId)) {
      RosterNode from = caller(cluster, isLocal);
      var waiting =
          ask(
              from,
              turn ->
                  turn.worker()
                      .sendAfter(
                          Duration.ofMinutes(1), words.ask(turn.reply(), Scripted::replyWords)));

      from.worker(words.perId, "x").cast(words.tell(Scripted::fail));

      assertThat(failureOf(waiting.await(TIMEOUT)).toString()).contains("bad input");
    }
  }

  @Test
  void a_call_that_a_worker_without_a_stored_state_has_deferred_fails_with_the_process() {
    var type = words.declared.withDurability(new Durability.Never());
    try (var cluster = TestCluster.start(1, type)) {
      var _ = cluster.node().fleet().start(NAME, type, "").orElseThrow();
      var waiting = ask(cluster.node(), _ -> {});

      cluster.worker(type, NAME).cast(words.tell(Scripted::fail));

      assertThat(failureOf(waiting.await(TIMEOUT)).toString()).contains("bad input");
    }
  }

  @Test
  void the_caller_of_a_request_that_was_passed_on_learns_the_exception() {
    try (var cluster = TestCluster.start(3, words.perId)) {
      for (int i = 0; i < 12; i++) {
        String id = "second" + i;

        var result =
            words.call(
                cluster.worker(words.perId, "first" + i),
                turn ->
                    turn.worker()
                        .worker(words.perId, id)
                        .cast(words.ask(turn.reply(), Scripted::fail)));

        assertThat(failureOf(result).toString()).contains("bad input for " + id);
      }
    }
  }

  @Test
  void a_periodic_timer_does_not_double() throws Exception {
    var ticks = new AtomicInteger();
    var tick = new CompletableFuture<Message>();
    tick.complete(
        words.tell(
            turn -> {
              ticks.incrementAndGet();
              turn.worker().sendAfter(Duration.ofHours(1), tick.get());
            }));
    words.onStart = (worker, _) -> worker.sendAfter(Duration.ofHours(1), tick.get());
    var type = words.perId.withIdleTimeout(Duration.ofDays(1));
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "x");
      var gate = new Gate();
      worker.cast(
          words.tell(
              turn -> {
                gate.pass();
                Scripted.fail(turn);
              }));
      gate.awaitEntered();
      cluster.advance(Duration.ofHours(1)); // the tick waits behind the handler
      gate.open();
      cluster.settle();

      cluster.advance(Duration.ofMinutes(190));

      assertThat(ticks).hasValue(3);
    }
  }

  @Test
  void a_timer_that_always_throws_does_not_keep_callers_away() {
    words.onStart =
        (worker, _) -> worker.sendAfter(Duration.ofSeconds(1), words.tell(Scripted::fail));
    try (var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      worker.cast(words.add("kept"));

      cluster.advance(Duration.ofSeconds(20));

      assertThat(cluster.nodeOf(NAME)).isEqualTo("a");
      assertThat(words.read(worker)).containsExactly("kept");
    }
  }

  @Test
  void a_worker_that_crashes_itself_at_each_start_backs_off() {
    var starts = new AtomicInteger();
    words.onStart =
        (worker, _) -> {
          starts.incrementAndGet();
          var _ = worker.self().send(worker.self().pid(), words.tell(_ -> {}));
          var _ = worker.self().send(worker.self().pid(), words.tell(Scripted::fail));
        };
    try (var cluster = TestCluster.start(1, words.perId)) {
      var _ = cluster.worker(words.perId, "x").cast(words.add("first"), TIMEOUT);

      cluster.settle();

      assertThat(starts.get()).isBetween(2, 20);
    }
  }

  record Load() {}

  @Test
  void a_continuation_of_init_that_fails_runs_again() {
    var isFirst = new AtomicBoolean(true);
    class Loader implements GenServer<String, Load> {
      @Override
      public Init<String> init(ProcessContext self) {
        return Init.ok("empty").thenContinue(new Load());
      }

      @Override
      public Next<String> handle(Load load, String state) {
        if (isFirst.getAndSet(false)) {
          throw new IllegalStateException("not yet");
        }
        return Next.proceed("loaded");
      }
    }
    var type = WorkerType.of("loader", Loader.class, String.class, (_, _) -> new Loader());
    try (var cluster = TestCluster.start(1, type)) {
      var _ = cluster.node().fleet().start(NAME, type, "");

      cluster.settle();

      assertThat(cluster.node().system().state(owner(cluster), TIMEOUT)).contains("loaded");
    }
  }

  @ParameterizedTest(name = "local caller: {0}")
  @ValueSource(booleans = {true, false})
  void a_caller_learns_why_a_worker_that_has_run_cannot_start(boolean isLocal) {
    try (var cluster = TestCluster.start(2, words.perId)) {
      WorkerRef<Message> worker = caller(cluster, isLocal).worker(words.perId, "x");
      worker.cast(words.add("kept"));
      cluster.advance(Duration.ofMinutes(3));
      words.onStart =
          (_, _) -> {
            throw new IllegalStateException("no database");
          };

      for (int i = 0; i < 3; i++) {
        CallFailure failure = failureOf(words.call(worker, Scripted::replyWords));

        assertThat(failure.certainlyNotRun()).isTrue();
        assertThat(failure.toString()).contains("words/x cannot start", "no database");
      }
      words.onStart = (_, _) -> {};
      cluster.advance(Duration.ofMinutes(1));
      assertThat(words.read(worker)).containsExactly("kept");
    }
  }

  @ParameterizedTest
  @MethodSource("stored")
  void a_message_that_makes_the_state_too_large_fails_alone(Durability durability) {
    var type = words.perId.withDurability(durability).withStateBytesMax(1_000);
    try (var cluster = TestCluster.start(2, type)) {
      var worker = cluster.worker(type, "x");
      worker.cast(words.add("before"));

      CallResult<List<String>> result =
          words.call(
              worker,
              turn -> {
                turn.words().add("x".repeat(1_000));
                turn.reply().reply(List.of());
              });
      worker.cast(words.tell(turn -> turn.words().add(null)));
      worker.cast(words.add("after"));

      assertThat(failureOf(result).toString()).contains("cannot be stored", "withStateBytesMax");
      assertThat(words.read(worker)).containsExactly("before", "after");
    }
  }

  @Test
  void a_reply_that_is_too_large_for_the_link_leaves_the_previous_state() {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = caller(cluster, false).worker(words.perId, "x");
      worker.cast(words.add("kept"));

      var drained =
          words.call(
              worker,
              turn -> {
                turn.reply().reply(List.of("x".repeat(17 << 20)));
                turn.words().clear();
              });

      assertThat(failureOf(drained).toString()).contains("reply", "TooLarge", "16777216");
      assertThat(words.read(worker)).containsExactly("kept");
    }
  }

  /** Starts the worker, and returns its node or another one. */
  private RosterNode caller(TestCluster cluster, boolean isLocal) {
    assertThat(words.read(cluster.worker(words.perId, "x"))).isEmpty();
    cluster.settle();
    String home = cluster.nodeOf(NAME);
    return cluster.node(isLocal == home.equals("a") ? "a" : "b");
  }

  private PendingReply<List<String>> ask(RosterNode from, Script script) {
    ServerRef<Message> worker = from.names().ref(NAME);
    return worker.ask(reply -> words.ask(reply, script), TIMEOUT);
  }

  private static Pid owner(TestCluster cluster) {
    return cluster.node().names().whereis(new ProcessName(NAME)).orElseThrow();
  }
}
