package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.junit.Scripted.Message;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.worker.Durability;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** {@code WorkerContext.send} is stored with the state, and handled once and in order. */
class ReliableSendsTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId;

  private CallResult<List<String>> send(TestCluster cluster, String to, Message... messages) {
    return words.call(
        cluster.worker(type, "from"),
        turn -> {
          List.of(messages).forEach(message -> turn.worker().send(type, to, message));
          Scripted.replyWords(turn);
        });
  }

  private void awaitEmptyOutbox(TestCluster cluster) {
    await()
        .atMost(TIMEOUT)
        .until(() -> Rows.mail(cluster, type.nameOf("from")).outbox().entries().isEmpty());
  }

  @Test
  void sends_keep_their_order_through_kills_and_joins() {
    var expected = new ArrayList<String>();
    try (var cluster = TestCluster.start(3, type)) {
      for (int round = 0; round < 4; round++) {
        List<String> batch =
            IntStream.range(expected.size(), expected.size() + 200)
                .mapToObj(String::valueOf)
                .toList();
        expected.addAll(batch);
        var _ =
            send(cluster, "to", batch.stream().map(words::add).toArray(Message[]::new))
                .orElseThrow();
        cluster
            .node()
            .fleet()
            .placeOf(round % 2 == 0 ? "words/to" : "words/from")
            .ifPresent(node -> cluster.node(node.value()).crash());
        var _ = cluster.addNode();
      }
      awaitEmptyOutbox(cluster);

      assertThat(words.read(cluster.worker(type, "to"))).isEqualTo(expected);
    }
  }

  @Test
  void a_handler_that_throws_sends_nothing() {
    try (var cluster = TestCluster.start(1, type)) {
      var _ =
          failureOf(
              words.call(
                  cluster.worker(type, "from"),
                  turn -> {
                    turn.worker().send(type, "to", words.add("lost"));
                    Scripted.fail(turn);
                  }));
      var _ = send(cluster, "to", words.add("sent")).orElseThrow();
      awaitEmptyOutbox(cluster);

      assertThat(words.read(cluster.worker(type, "to"))).containsExactly("sent");
    }
  }

  @Test
  void a_message_that_keeps_failing_becomes_a_dead_letter_and_the_next_one_follows()
      throws Exception {
    var retrying = type.withRetries(3, Duration.ofMinutes(1));
    var attempts = new CopyOnWriteArrayList<Instant>();
    var ids = new ConcurrentLinkedQueue<String>();
    var bad =
        words.tell(
            turn -> {
              attempts.add(turn.worker().now());
              ids.add(turn.worker().messageId().orElseThrow());
              Scripted.fail(turn);
            });
    try (var cluster = TestCluster.start(2, retrying)) {
      var _ = send(cluster, "to", bad, words.add("next")).orElseThrow();
      cluster.advance(Duration.ofMinutes(2));
      assertThat(words.read(cluster.worker(type, "to"))).isEmpty();

      cluster.advance(Duration.ofMinutes(2));
      awaitEmptyOutbox(cluster);

      Instant first = attempts.getFirst();
      assertThat(attempts).containsExactly(first, first.plusSeconds(60), first.plusSeconds(180));
      assertThat(words.read(cluster.worker(type, "to"))).containsExactly("next");
      DeadLetter letter = Iterables.getOnlyElement(Rows.mail(cluster, type.nameOf("to")).dead());
      assertThat(ids).containsOnly(letter.id().toString());
      assertThat(letter.source()).isEqualTo("words/from");
      assertThat(letter.reason()).contains("bad input for to");
    }
  }

  @Test
  void a_full_outbox_undoes_further_sends_until_the_receiver_catches_up() throws Exception {
    var gate = new Scripted.Gate();
    try (var cluster = TestCluster.start(1, type.withOutboxMax(2))) {
      var _ = send(cluster, "to", words.tell(_ -> gate.pass()), words.add("one")).orElseThrow();
      gate.awaitEntered();

      CallFailure refusal = failureOf(send(cluster, "to", words.add("refused")));
      words.write(cluster.worker(type, "from"), "other changes go on");
      gate.open();
      awaitEmptyOutbox(cluster);
      var _ = send(cluster, "to", words.add("two")).orElseThrow();
      awaitEmptyOutbox(cluster);

      assertThat(refusal)
          .isInstanceOf(CallFailure.NotSent.class)
          .asString()
          .contains("outbox is full");
      assertThat(words.read(cluster.worker(type, "to"))).containsExactly("one", "two");
    }
  }

  @Test
  void a_sender_that_deletes_itself_delivers_and_its_successor_is_no_repeat() throws Exception {
    try (var cluster = TestCluster.start(2, type)) {
      for (String word : List.of("first", "second")) {
        cluster
            .worker(type, "from")
            .cast(
                new Scripted.Last(
                    words.tell(turn -> turn.worker().send(type, "to", words.add(word)))));
        await().atMost(TIMEOUT).until(() -> words.read(cluster.worker(type, "to")).contains(word));
        await().atMost(TIMEOUT).until(() -> Rows.find(cluster, type.nameOf("from")).isEmpty());
      }

      assertThat(words.read(cluster.worker(type, "to"))).containsExactly("first", "second");
    }
  }

  @Test
  void a_declared_worker_ends_after_its_last_send_has_arrived() {
    var boss = words.declared;
    try (var cluster = TestCluster.start(2, boss)) {
      List.of("from", "to").forEach(name -> cluster.node().fleet().start(name, boss, ""));

      cluster
          .worker(boss, "from")
          .cast(
              new Scripted.Last(
                  words.tell(turn -> turn.worker().send(boss, "to", words.add("bye")))));

      await().atMost(TIMEOUT).until(() -> !cluster.node().fleet().isDesired("from"));
      assertThat(words.read(cluster.worker(boss, "to"))).containsExactly("bye");
    }
  }

  @Test
  void the_sender_keeps_a_message_for_a_name_that_is_not_declared() throws Exception {
    var boss = words.declared.withRetries(1, Duration.ofSeconds(1));
    var from = new ProcessName("from");
    try (var cluster = TestCluster.start(1, boss)) {
      var _ = cluster.node().fleet().start("from", boss, "");

      cluster
          .worker(boss, "from")
          .cast(words.tell(turn -> turn.worker().send(boss, "nobody", words.add("x"))));

      cluster.settle();
      await().atMost(TIMEOUT).until(() -> !Rows.mail(cluster, from).dead().isEmpty());
      assertThat(Rows.mail(cluster, from).dead().getFirst().reason()).contains("no worker nobody");
      assertThat(Rows.mail(cluster, from).outbox().entries()).isEmpty();
    }
  }

  @Test
  void a_receiver_forgets_the_senders_that_are_done() throws Exception {
    try (var cluster = TestCluster.start(2, type)) {
      for (int i = 0; i < 20; i++) {
        cluster
            .worker(type, "from" + i)
            .cast(words.tell(turn -> turn.worker().send(type, "to", words.add("x"))));
      }
      cluster.settle();
      cluster.advance(Duration.ofSeconds(10));
      cluster.advance(Duration.ofSeconds(10));

      var _ = send(cluster, "to", words.add("last")).orElseThrow();
      awaitEmptyOutbox(cluster);

      assertThat(words.read(cluster.worker(type, "to"))).hasSize(21);
      assertThat(Rows.mail(cluster, type.nameOf("to")).receipts().origins()).hasSize(1);
    }
  }

  @Test
  void a_late_copy_of_a_send_does_not_create_its_receiver() throws Exception {
    try (var cluster = TestCluster.start(1, type)) {
      WorkerRef<Object> to = ((NodeFleet) cluster.node().fleet()).refs().ref(type.nameOf("to"));
      var message = new Packed("string", new byte[0]);

      MailMessage.Answer answer =
          to.call(
                  (ReplyTo<MailMessage.Answer> reply) ->
                      new MailMessage.Post(reply, 1, 1, 0, 1, "words/from", message, 0),
                  TIMEOUT)
              .orElseThrow();

      cluster.settle();
      assertThat(answer.kind()).isEqualTo(MailMessage.Answer.Kind.STALE);
      assertThat(Rows.find(cluster, type.nameOf("to"))).isEmpty();
    }
  }

  @Test
  void a_send_that_cannot_be_stored_fails_its_handler() {
    var context = new AtomicReference<WorkerContext>();
    words.onStart = (worker, _) -> context.set(worker);
    try (var cluster = TestCluster.start(1, type)) {
      var large = new Scripted.Adopt(List.of("x".repeat(1 << 20)));
      var weak = type.withDurability(new Durability.OnMove());

      assertThat(failureOf(send(cluster, "to", large)))
          .asString()
          .contains("at most 1048576 bytes");
      assertThat(failureOf(send(cluster, "", words.add("x"))))
          .asString()
          .contains("expected an id");
      assertThat(
              failureOf(
                  words.call(
                      cluster.worker(type, "from"),
                      turn -> turn.worker().send(weak, "to", words.add("x")))))
          .asString()
          .contains("default durability");
      assertThatThrownBy(() -> context.get().send(type, "to", words.add("x")))
          .hasMessageContaining("in a handler");
    }
  }
}
