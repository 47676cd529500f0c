package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ServerRef;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Message;
import io.roster.junit.Scripted.Script;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Handlers that run for long, or wait for each other. */
class SlowHandlerTest {

  private final Scripted words = new Scripted();

  @Test
  void replies_leave_while_the_next_handler_runs() throws Exception {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var first = new Gate();
      var slow = new Gate();
      cluster.worker(words.perId, "x").cast(words.tell(_ -> first.pass()));
      first.awaitEntered();
      cluster.settle();
      List<PendingReply<List<String>>> replies =
          IntStream.range(0, 3)
              .mapToObj(i -> ask(cluster, "x", turn -> addAndReply(turn, "w" + i)))
              .toList();
      cluster.worker(words.perId, "x").cast(words.tell(_ -> slow.pass()));
      cluster.settle();

      first.open();
      slow.awaitEntered();

      assertThat(replies.getLast().await(TIMEOUT).orElseThrow()).containsExactly("w0", "w1", "w2");
      cluster.kill(cluster.nodeOf("words/x"));
      assertThat(words.read(cluster.worker(words.perId, "x"))).containsExactly("w0", "w1", "w2");
    }
  }

  @Test
  void a_handler_that_runs_for_long_is_reported_with_its_stack() throws Exception {
    var report = new CompletableFuture<String>();
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("words/stuck: its code has been running")) {
              report.complete(ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
          }
        };
    var log = (Logger) LoggerFactory.getLogger("io.roster");
    appender.start();
    log.addAppender(appender);
    try (var cluster = TestCluster.start(1, words.perId)) {
      var gate = new Gate();
      cluster.worker(words.perId, "stuck").cast(words.tell(_ -> gate.pass()));
      gate.awaitEntered();

      cluster.advance(Duration.ofSeconds(10));

      assertThat(report.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).contains("Gate.pass");
    } finally {
      log.detachAppender(appender);
    }
  }

  @Test
  void without_a_write_to_wait_for_an_early_reply_leaves_a_long_handler() throws Exception {
    var type = words.perId.withDurability(new Durability.OnMove());
    try (var cluster = TestCluster.start(1, type)) {
      assertThat(words.read(cluster.worker(type, "x"))).isEmpty();
      var gate = new Gate();
      var early =
          ask(
              cluster,
              "x",
              turn -> {
                Scripted.replyWords(turn);
                gate.pass();
              });
      gate.awaitEntered();

      cluster.settle(); // skips the time of the protocols

      assertThat(early.await(TIMEOUT)).isInstanceOf(CallResult.Replied.class);
    }
  }

  @Test
  void without_a_write_to_wait_for_a_call_does_not_overtake_a_cast() {
    var type = words.perId.withDurability(new Durability.OnMove());
    try (var cluster = TestCluster.start(2, type)) {
      var result =
          words.call(
              cluster.worker(type, "x"),
              turn -> {
                var other = turn.worker().worker(type, "other");
                other.cast(words.add("cast"));
                turn.reply().reply(words.read(other));
              });

      assertThat(result.orElseThrow()).containsExactly("cast");
    }
  }

  @ParameterizedTest(name = "{0} nodes")
  @ValueSource(ints = {1, 3})
  void the_call_that_closes_a_cycle_is_refused_with_its_members(int nodes) {
    try (var cluster = TestCluster.start(nodes, words.perId)) {
      var refused = new CompletableFuture<CallFailure>();
      Script back =
          turn -> {
            var first = turn.worker().worker(words.perId, "p");
            refused.complete(failureOf(words.call(first, it -> addAndReply(it, "ran"))));
            Scripted.replyWords(turn);
          };

      var result = words.call(cluster.worker(words.perId, "p"), calling("q", calling("r", back)));

      assertThat(result).isInstanceOf(CallResult.Replied.class);
      assertThat(refused)
          .isCompletedWithValue(
              new CallFailure.NotSent("call cycle: words/p -> words/q -> words/r -> words/p"));
      assertThat(words.read(cluster.worker(words.perId, "p"))).isEmpty();
    }
  }

  @Test
  void the_first_caller_learns_of_a_cycle_that_no_handler_expects() {
    try (var cluster = TestCluster.start(3, words.perId)) {
      var first = cluster.worker(words.perId, "p");

      var result = words.call(first, calling("q", calling("p", Scripted::replyWords)));

      assertThat(failureOf(result).toString()).contains("words/p -> words/q -> words/p");
      assertThat(words.read(first)).isEmpty();
    }
  }

  @Test
  void of_two_workers_that_call_each_other_at_once_exactly_one_is_refused() {
    try (var cluster = TestCluster.start(3, words.perId)) {
      var together = new CyclicBarrier(2);
      var results = new CopyOnWriteArrayList<CallResult<List<String>>>();
      List.of("p", "q").forEach(id -> words.read(cluster.worker(words.perId, id)));
      cluster.settle();

      var calls =
          List.of("p", "q").stream()
              .map(
                  id ->
                      ask(
                          cluster,
                          id,
                          turn -> {
                            together.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                            var other =
                                turn.worker().worker(words.perId, id.equals("p") ? "q" : "p");
                            results.add(words.call(other, Scripted::replyWords));
                            Scripted.replyWords(turn);
                          }))
              .toList();

      calls.forEach(call -> call.await(TIMEOUT).orElseThrow());
      assertThat(results).hasSize(2);
      assertThat(failureOf(results.getFirst()).toString()).contains("call cycle");
      assertThat(results.getLast()).isInstanceOf(CallResult.Replied.class);
    }
  }

  private Script calling(String id, Script script) {
    return turn ->
        turn.reply().reply(words.call(turn.worker().worker(words.perId, id), script).orElseThrow());
  }

  private static void addAndReply(Scripted.Turn turn, String word) {
    turn.words().add(word);
    Scripted.replyWords(turn);
  }

  private PendingReply<List<String>> ask(TestCluster cluster, String id, Script script) {
    ServerRef<Message> worker = cluster.node().names().ref("words/" + id);
    return worker.ask(reply -> words.ask(reply, script), TIMEOUT);
  }
}
