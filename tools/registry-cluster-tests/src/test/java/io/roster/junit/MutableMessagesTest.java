package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.junit.Scripted.Adopt;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Message;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker's messages and replies are taken as they are when sent, on its node and on others. */
class MutableMessagesTest {

  private final Scripted words = new Scripted();

  @ParameterizedTest(name = "from node {0}")
  @ValueSource(strings = {"a", "b"})
  void a_reply_is_what_it_was_when_it_was_sent(String node) {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = cluster.node(node).worker(words.perId, "x");
      worker.cast(words.add("one"));

      var drained =
          words.call(
              worker,
              turn -> {
                Scripted.replyWords(turn);
                turn.words().clear();
              });

      assertThat(drained.orElseThrow()).containsExactly("one");
    }
  }

  @ParameterizedTest(name = "from node {0}")
  @ValueSource(strings = {"a", "b"})
  void a_caller_shares_no_list_with_the_state(String node) throws Exception {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = cluster.node(node).worker(words.perId, "x");
      var gate = new Gate();
      worker.cast(words.tell(_ -> gate.pass()));
      var mine = new ArrayList<>(List.of("sent"));

      worker.cast(new Adopt(mine));
      mine.add("after the cast");
      gate.open();
      worker.cast(words.add("by the worker"));
      words.read(worker).add("to the reply");

      assertThat(words.read(worker)).containsExactly("sent", "by the worker");
      assertThat(mine).containsExactly("sent", "after the cast");
    }
  }

  @Test
  void a_cast_or_timer_of_a_worker_is_what_it_was_when_it_was_sent() {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var worker = cluster.worker(words.perId, "x");

      worker.cast(
          words.tell(
              turn -> {
                var buffer = new ArrayList<>(List.of("sent"));
                turn.worker().worker(words.perId, "other").cast(new Adopt(buffer));
                turn.worker().sendAfter(Duration.ofSeconds(1), new Adopt(buffer));
                buffer.clear();
              }));
      cluster.advance(Duration.ofSeconds(1));

      assertThat(words.read(cluster.worker(words.perId, "other"))).containsExactly("sent");
      assertThat(words.read(worker)).containsExactly("sent");
    }
  }

  @Test
  void a_reply_from_another_thread_is_what_it_was_when_it_was_sent() throws Exception {
    try (var cluster = TestCluster.start(1, words.perId)) {
      assertThat(words.read(cluster.worker(words.perId, "x"))).isEmpty();
      var deferred = new CompletableFuture<ReplyTo<List<String>>>();
      ServerRef<Message> worker = cluster.node().names().ref("words/x");
      var pending =
          worker.<List<String>>ask(it -> words.ask(it, turn -> deferred.complete(turn.reply())));
      var buffer = new ArrayList<>(List.of("sent"));

      deferred.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).reply(buffer);
      buffer.clear();

      assertThat(pending.await(TIMEOUT).orElseThrow()).containsExactly("sent");
    }
  }

  @Test
  void a_cast_that_cannot_reach_another_node_fails_in_its_handler() {
    try (var cluster = TestCluster.start(2, words.perId)) {
      var ids = IntStream.range(0, 20).mapToObj(i -> "id" + i).toList();
      ids.forEach(id -> words.read(cluster.worker(words.perId, id)));
      var withNull = new Adopt(Arrays.asList("one", null));
      String home = cluster.nodeOf(words.perId, ids.getFirst());
      String remote =
          ids.stream()
              .filter(id -> !cluster.nodeOf(words.perId, id).equals(home))
              .findFirst()
              .orElseThrow();

      var result =
          words.call(
              cluster.worker(words.perId, ids.getFirst()),
              turn -> {
                turn.worker().worker(words.perId, remote).cast(withNull);
                Scripted.replyWords(turn);
              });

      assertThat(Scripted.failureOf(result).toString()).contains("NotEncodable", "got: null");
    }
  }

  @Test
  void an_immutable_value_is_not_copied() {
    try (var cluster = TestCluster.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      var immutable = List.of("one", "two");

      worker.cast(new Adopt(immutable));

      assertThat(words.read(worker)).isSameAs(immutable);
    }
  }

  @Test
  void a_local_message_without_a_codec_passes_by_reference() throws Exception {
    try (var cluster = TestCluster.start(1, words.perId)) {
      RosterNode node = cluster.node();
      var received = new CompletableFuture<Object>();
      var receiver = node.system().spawn(self -> received.complete(self.receive()));
      var message = new ArrayList<>(List.of(new StringBuilder("no codec")));

      cluster
          .worker(words.perId, "x")
          .cast(words.tell(turn -> turn.worker().self().send(receiver, message)));

      assertThat(received.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isSameAs(message);
    }
  }
}
