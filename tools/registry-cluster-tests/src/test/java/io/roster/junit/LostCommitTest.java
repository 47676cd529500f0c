package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.ReplyTo;
import io.roster.junit.Scripted.Message;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.worker.WorkerType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A node is killed after the database has taken a write, and before anything has left it. */
class LostCommitTest {

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId.withExactlyOnce();
  private final InMemoryDatabase database = new InMemoryDatabase("test", TestStore.SHARDS);
  private final CompletableFuture<Ownership> stored = new CompletableFuture<>();
  private volatile String victim = "";

  private TestCluster start() {
    var faulty =
        (Database)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Database.class},
                (_, method, args) -> invoke(method, args));
    var nodes = Stream.of("a", "b", "c").map(NodeOptions::loopback).toList();
    return TestCluster.start(nodes, () -> Optional.of(faulty), type);
  }

  /** The first owner that writes the victim's row never learns the result. */
  private @Nullable Object invoke(Method method, Object[] args) throws Throwable {
    Object result;
    try {
      result = method.invoke(database, args);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
    if (method.getName().equals("commit")) {
      for (Object item : (List<?>) args[0]) {
        Change change = (Change) item;
        if (change.name().value().equals("words/" + victim) && change.kind() == Change.Kind.PUT) {
          stored.complete(change.ownership());
          if (stored.join().equals(change.ownership())) {
            throw new StoreException("the connection broke", true, null);
          }
        }
      }
    }
    return result;
  }

  /** Returns a node that survives. */
  private RosterNode aimAt(TestCluster cluster, String id) {
    words.write(cluster.worker(type, id), "before");
    victim = id;
    return cluster.node(cluster.nodeOf(type, id).equals("a") ? "b" : "a");
  }

  private void killOwner(TestCluster cluster) {
    cluster.kill(stored.join().owner().orElseThrow().name().value());
  }

  private List<String> readWhenItHas(TestCluster cluster, String id, String word) {
    var _ =
        await()
            .atMost(TIMEOUT)
            .until(() -> words.read(cluster.worker(type, id)), it -> it.contains(word));
    cluster.advance(Duration.ofMinutes(1));
    return words.read(cluster.worker(type, id));
  }

  @Test
  void the_caller_gets_the_stored_reply() {
    var runs = new AtomicInteger();
    try (var cluster = start()) {
      Scripted.Script write =
          turn -> {
            turn.words().add("run " + runs.incrementAndGet());
            Scripted.replyWords(turn);
          };
      var reply =
          aimAt(cluster, "1")
              .worker(type, "1")
              .callAsync((ReplyTo<List<String>> to) -> words.ask(to, write), TIMEOUT);

      killOwner(cluster);

      assertThat(reply.join().orElseThrow()).containsExactly("before", "run 1");
      assertThat(runs).hasValue(1);
    }
  }

  @Test
  void a_call_that_deletes_its_worker_is_not_applied_to_a_new_one() {
    try (var cluster = start()) {
      var reply =
          aimAt(cluster, "1")
              .worker(type, "1")
              .callAsync(
                  (ReplyTo<List<String>> to) ->
                      new Scripted.Last(words.ask(to, Scripted::replyWords)),
                  TIMEOUT);

      killOwner(cluster);

      assertThat(reply.join().orElseThrow()).containsExactly("before");
      assertThat(cluster.node().exists(type, "1")).isFalse();
    }
  }

  @Test
  void a_send_that_never_left_its_node_arrives_without_any_further_message() {
    try (var cluster = start()) {
      aimAt(cluster, "from")
          .worker(type, "from")
          .cast(words.tell(turn -> turn.worker().send(type, "to", words.add("sent"))));

      killOwner(cluster);

      assertThat(readWhenItHas(cluster, "to", "sent")).containsExactly("sent");
    }
  }

  @Test
  void a_send_whose_confirmation_never_left_is_not_handled_again() {
    try (var cluster = start()) {
      aimAt(cluster, "to")
          .worker(type, "from")
          .cast(words.tell(turn -> turn.worker().send(type, "to", words.add("sent"))));

      killOwner(cluster);

      assertThat(readWhenItHas(cluster, "to", "sent")).containsExactly("before", "sent");
    }
  }
}
