package io.roster.junit;

import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.junit.Scripted.Message;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Workers while their database is away, or has been restored. */
class StoreOutageTest {

  /** Long enough for a slow machine to pass on the reason. */
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final Scripted words = new Scripted();
  private final FailingDatabase store = new FailingDatabase(TestStore.SHARDS);
  private final InMemoryDatabase database = store.contents;

  private TestCluster start() {
    return store.start(TestCluster.optionsOf(3, false), words.perId);
  }

  private CompletableFuture<CallResult<List<String>>> add(
      WorkerRef<Message> worker, String word, Duration timeout) {
    Scripted.Script script =
        turn -> {
          turn.words().add(word);
          Scripted.replyWords(turn);
        };
    return worker.callAsync(reply -> words.ask(reply, script), timeout);
  }

  @Test
  void calls_wait_and_continue_when_the_database_is_back() {
    try (var cluster = start()) {
      var _ = add(cluster.worker(words.perId, "running"), "before", Scripted.TIMEOUT).join();

      store.setAway(true);
      var running = add(cluster.worker(words.perId, "running"), "during", Scripted.TIMEOUT);
      var idle = add(cluster.worker(words.perId, "new"), "during", Scripted.TIMEOUT);
      cluster.settle();
      assertThat(running).isNotDone();
      assertThat(idle).isNotDone();
      store.setAway(false);

      assertThat(running.join().orElseThrow()).containsExactly("before", "during");
      assertThat(idle.join().orElseThrow()).containsExactly("during");
    }
  }

  @Test
  void calls_that_reach_their_deadline_leave_no_trace_and_no_process() {
    try (var cluster = start()) {
      var _ = add(cluster.worker(words.perId, "0"), "before", Scripted.TIMEOUT).join();
      store.setAway(true);
      cluster.settle();

      List<CallFailure> failures =
          IntStream.range(0, 20)
              .mapToObj(id -> add(cluster.worker(words.perId, "" + id), "during", DEADLINE))
              .toList()
              .stream()
              .map(call -> failureOf(call.join()))
              .toList();
      cluster.settle();

      // A stall of the machine can let a timeout overtake the reason.
      assertThat(failures)
          .allMatch(
              failure ->
                  failure instanceof CallFailure.TimedOut
                      || (failure.certainlyNotRun()
                          && failure.toString().contains("connection refused")));
      // On another node, a deadline counts from the arrival of the call.
      await()
          .atMost(Scripted.TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(
                          cluster.nodes().stream()
                              .mapToInt(node -> node.fleet().stats().running())
                              .sum())
                      .isEqualTo(1));
      assertThatThrownBy(cluster.node().fleet()::workers)
          .hasMessageContaining("connection refused");
      store.setAway(false);
      assertThat(words.read(cluster.worker(words.perId, "0"))).containsExactly("before");
    }
  }

  @Test
  void a_stop_fails_instead_of_waiting_in_memory() {
    try (var cluster = start()) {
      var fleet = cluster.node().fleet();

      store.setAway(true);

      await()
          .atMost(Scripted.TIMEOUT)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> fleet.stop("declared"))
                      .hasMessageContaining("connection refused"));
    }
  }

  @Test
  void only_an_id_whose_write_may_still_arrive_leaves_a_row_when_it_is_deleted() {
    ShardId shard = ShardId.of("words", words.perId.nameOf("0"), TestStore.SHARDS);
    List<String> ids =
        Stream.iterate(0, n -> n + 1)
            .map(String::valueOf)
            .filter(
                id -> ShardId.of("words", words.perId.nameOf(id), TestStore.SHARDS).equals(shard))
            .limit(2)
            .toList();
    try (var cluster = start()) {
      cluster.settle();
      store.losesAnswer().set(true);
      ids.forEach(
          id -> add(cluster.worker(words.perId, id), "one", Scripted.TIMEOUT).join().orElseThrow());

      ids.forEach(id -> cluster.node().fleet().stop(words.perId.nameOf(id)));

      await().atMost(Scripted.TIMEOUT).until(() -> database.counts().isEmpty());
      Ownership ownership = database.headers(List.of(shard)).getFirst();
      assertThat(
              database.load(
                  Lists.transform(
                      ids, id -> new WorkerStore.Load(ownership, words.perId.nameOf(id), false))))
          .map(Row::version)
          .containsExactly(2L, 0L);
    }
  }

  @Test
  void a_worker_whose_row_has_gone_back_starts_again_from_that_row() {
    try (var cluster = start()) {
      WorkerRef<Message> worker = cluster.worker(words.perId, "x");
      var _ = add(worker, "one", Scripted.TIMEOUT).join();
      var _ = add(worker, "two", Scripted.TIMEOUT).join();
      ProcessName name = words.perId.nameOf("x");
      Ownership ownership =
          database.headers(List.of(ShardId.of("words", name, TestStore.SHARDS))).getFirst();
      var _ =
          database.commit(
              List.of(
                  new Change(ownership, name, Change.Kind.DELETE, 2, ByteString.EMPTY, List.of())));

      CallFailure unstored = failureOf(add(worker, "three", Scripted.TIMEOUT).join());

      assertThat(unstored.certainlyNotRun()).isFalse();
      assertThat(add(worker, "four", Scripted.TIMEOUT).join().orElseThrow())
          .containsExactly("four");
    }
  }
}
