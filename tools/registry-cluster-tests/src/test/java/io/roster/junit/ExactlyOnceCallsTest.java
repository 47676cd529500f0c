package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Alias;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.junit.Scripted.Message;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.worker.Durability;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A type with {@code withExactlyOnce} applies each call once, and its caller gets the reply. */
class ExactlyOnceCallsTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId.withExactlyOnce();

  /** A node that does not run the worker. */
  private RosterNode bystander(TestCluster cluster, String id) {
    String owner = cluster.nodeOf(type, id);
    return cluster.node(owner.equals("a") ? "b" : "a");
  }

  private CompletableFuture<CallResult<List<String>>> ask(
      WorkerRef<Message> worker, Scripted.Script script) {
    return worker.callAsync((ReplyTo<List<String>> reply) -> words.ask(reply, script), TIMEOUT);
  }

  @Test
  void a_call_whose_node_is_killed_in_its_handler_runs_again_with_the_same_id() throws Exception {
    var gate = new Scripted.Gate();
    var ids = new CopyOnWriteArrayList<String>();
    try (var cluster = TestCluster.start(3, type)) {
      words.write(cluster.worker(type, "1"), "one");
      String owner = cluster.nodeOf(type, "1");
      var worker = bystander(cluster, "1").worker(type, "1");

      var reply =
          ask(
              worker,
              turn -> {
                ids.add(turn.worker().messageId().orElseThrow());
                if (turn.worker().node().value().equals(owner)) {
                  gate.pass();
                }
                turn.words().add("two");
                Scripted.replyWords(turn);
              });
      gate.awaitEntered();
      cluster.kill(owner);
      gate.open();

      assertThat(reply.join().orElseThrow()).containsExactly("one", "two");
      assertThat(ids).hasSize(2).containsOnly(ids.getFirst());
    }
  }

  /** Without voters, a node that is cut off sends its clients to the working side instead. */
  @Test
  void a_client_repeats_a_call_that_its_node_refuses_for_lack_of_the_quorum() {
    // With a database, one of the three sides would go on.
    var options = TestCluster.optionsOf(3, true).stream().map(it -> it.withStore("memory"));
    try (var cluster = TestCluster.start(options.toList(), type)) {
      RosterClient client = cluster.client("c");
      words.write(client.worker(type, "1"), "one");
      cluster.split("a");
      cluster.split("b");

      var reply = ask(client.worker(type, "1"), Scripted::replyWords);
      // Its refusal arrives after that of the first attempt.
      assertThat(ask(client.worker(words.perId, "1"), Scripted::replyWords).join())
          .asString()
          .contains("cut off");
      cluster.heal();

      assertThat(reply.join().orElseThrow()).containsExactly("one");
    }
  }

  @Test
  void a_reply_that_waits_in_the_worker_finds_the_caller_who_has_repeated() {
    var waiting = new CompletableFuture<ReplyTo<List<String>>>();
    try (var cluster = TestCluster.start(3, type)) {
      words.write(cluster.worker(type, "1"), "one");
      String owner = cluster.nodeOf(type, "1");
      RosterNode caller = bystander(cluster, "1");
      var reply =
          ask(
              caller.worker(type, "1"),
              turn -> {
                turn.words().add("asked");
                waiting.complete(turn.reply());
              });
      Alias address = waiting.join().alias();
      words.write(caller.worker(type, "1"), "stored");

      cluster.kill(owner);
      cluster
          .worker(type, "1")
          .cast(
              words.tell(
                  turn -> ReplyTo.of(turn.worker().self().system(), address).reply(turn.words())));

      assertThat(reply.join().orElseThrow()).containsExactly("one", "asked", "stored");
      assertThat(words.read(caller.worker(type, "1"))).containsExactly("one", "asked", "stored");
    }
  }

  @Test
  void a_key_is_applied_once_for_any_caller_until_its_time_is_over() {
    var keyed = words.perId.withExactlyOnce(Duration.ofHours(1));
    try (var cluster = TestCluster.start(2, keyed)) {
      words.write(cluster.node("a").worker(keyed, "1").withKey("k"), "first");
      words.write(cluster.worker(keyed, "1"), "other");
      cluster.advance(Duration.ofMinutes(59));

      assertThat(words.writeAndRead(cluster.node("b").worker(keyed, "1").withKey("k"), "first"))
          .containsExactly("first");

      cluster.advance(Duration.ofMinutes(2));
      words.write(cluster.worker(keyed, "1").withKey("k"), "again");
      assertThat(words.read(cluster.worker(keyed, "1"))).containsExactly("first", "other", "again");
    }
  }

  @Test
  void a_key_outlasts_the_deletion_of_its_worker_and_then_the_row_goes() throws Exception {
    try (var cluster = TestCluster.start(2, type)) {
      var worker = cluster.worker(type, "1");
      words.write(worker, "one");
      int read = words.tell(Scripted::replyWords).script();
      Function<ReplyTo<List<String>>, Scripted.Message> close =
          reply -> new Scripted.Last(new Scripted.Ask(read, reply));
      List<String> last = worker.withKey("close").call(close, Scripted.TIMEOUT).orElseThrow();
      cluster.settle();

      assertThat(worker.withKey("close").call(close, Scripted.TIMEOUT).orElseThrow())
          .isEqualTo(last)
          .containsExactly("one");
      assertThat(cluster.node().exists(type, "1")).isFalse();
      assertThat(cluster.node().fleet().workers()).isEmpty();

      cluster.advance(Duration.ofHours(25));
      assertThat(Rows.find(cluster, type.nameOf("1"))).isEmpty();
    }
  }

  @Test
  void a_stopped_id_begins_again_and_still_knows_its_keys() {
    try (var cluster = TestCluster.start(2, type)) {
      var worker = cluster.worker(type, "1");
      words.write(worker.withKey("k"), "old");

      assertThat(cluster.node().fleet().stop(type.nameOf("1"))).isTrue();
      cluster.settle();
      words.write(worker, "new");

      assertThat(words.writeAndRead(worker.withKey("k"), "old")).containsExactly("old");
      assertThat(words.read(worker)).containsExactly("new");
      assertThat(cluster.node().exists(type, "1")).isTrue();
    }
  }

  @Test
  void a_handler_that_throws_runs_once_and_does_not_use_up_the_key() {
    var runs = new AtomicInteger();
    try (var cluster = TestCluster.start(2, type)) {
      for (RosterNode node : cluster.nodes()) {
        var result =
            words.call(
                node.worker(type, "1").withKey("k"),
                turn -> {
                  runs.incrementAndGet();
                  Scripted.fail(turn);
                });

        assertThat(failureOf(result))
            .isInstanceOf(CallFailure.ServerDown.class)
            .asString()
            .contains("bad input for 1");
      }
      words.write(cluster.worker(type, "1").withKey("k"), "one");

      assertThat(runs).hasValue(2);
      assertThat(words.read(cluster.worker(type, "1"))).containsExactly("one");
    }
  }

  @Test
  void reads_leave_no_entry_and_writes_only_the_last() throws Exception {
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "1");
      IntStream.range(0, 20).forEach(i -> words.write(worker, "w" + i));
      var before = Rows.find(cluster, type.nameOf("1"));

      var _ = words.read(worker);

      assertThat(Rows.find(cluster, type.nameOf("1"))).isEqualTo(before);
      assertThat(Rows.mail(cluster, type.nameOf("1")).calls().calls()).hasSize(1);
    }
  }

  @Test
  void one_call_that_waits_does_not_keep_the_later_ones() throws Exception {
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "1");
      var waiting = ask(worker, turn -> turn.words().add("asked"));

      IntStream.range(0, 20).forEach(i -> words.write(worker, "w" + i));

      assertThat(Rows.mail(cluster, type.nameOf("1")).calls().calls()).hasSize(2);
      assertThat(waiting.cancel(false)).isTrue();
    }
  }

  @Test
  void keys_and_options_are_checked() {
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "1");

      for (String key : List.of("", "k".repeat(256), "\ud800")) {
        assertThatThrownBy(() -> worker.withKey(key)).hasMessageContaining("1 to 255 characters");
      }
      assertThatThrownBy(() -> cluster.worker(words.perId, "1").withKey("k"))
          .hasMessageContaining("withExactlyOnce");
      assertThatThrownBy(() -> worker.withKey("k").cast(words.add("x")))
          .hasMessageContaining("a cast");
      assertThatThrownBy(() -> type.withDurability(new Durability.OnMove()))
          .hasMessageContaining("default durability");
    }
  }
}
