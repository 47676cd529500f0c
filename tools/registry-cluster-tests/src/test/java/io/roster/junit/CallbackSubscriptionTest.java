package io.roster.junit;

import static com.google.common.util.concurrent.Uninterruptibles.awaitUninterruptibly;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.node.RosterNode;
import io.roster.node.fleet.internal.store.Database;
import io.roster.worker.TopicSubscription;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Subscriptions with a callback, on nodes. */
@Timeout(120)
class CallbackSubscriptionTest {

  private final Scripted words = new Scripted();
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
  private final CountDownLatch mayReturn = new CountDownLatch(1);

  @AfterEach
  void releaseCallbacks() {
    mayReturn.countDown();
  }

  private void hearAndBlock(Object message) {
    heard.add(message);
    awaitUninterruptibly(mayReturn);
  }

  private static void publish(RosterNode node, Object... messages) {
    for (Object message : messages) {
      var _ = node.topics().publish("news", message);
    }
  }

  @ModeTest
  void a_callback_gets_the_publications_of_its_type_from_any_node_in_order(Mode mode)
      throws Exception {
    try (var cluster = mode.start(2)) {
      RosterNode here = cluster.nodes().getFirst();
      var _ = here.fleet().subscribe("news", int.class, heard::add);

      for (RosterNode publisher : cluster.nodes()) {
        var _ = publisher.topics().publish("other", 0);
        publish(publisher, 1, "skipped", 2);
        assertThat(List.of(heard.take(), heard.take())).containsExactly(1, 2);
      }
      here.topics().publishLocally("news", 3);

      assertThat(heard.take()).isEqualTo(3);
    }
  }

  @ModeTest
  void callbacks_that_block_or_throw_do_not_disturb_another(Mode mode) throws Exception {
    try (var cluster = mode.start(1)) {
      RosterNode node = cluster.node();
      var _ = node.subscribe("news", Integer.class, _ -> awaitUninterruptibly(mayReturn));
      var _ =
          node.subscribe(
              "news",
              Integer.class,
              number -> {
                heard.add(Thread.currentThread().isInterrupted() ? "interrupted" : number);
                Thread.currentThread().interrupt();
                throw new AssertionError("as the test asks");
              });

      publish(node, 1, 2, 3);

      assertThat(List.of(heard.take(), heard.take(), heard.take())).containsExactly(1, 2, 3);
    }
  }

  @ModeTest(cases = {"0, 10000", "1048576, 16"})
  void a_full_queue_drops_publications_with_a_rate_limited_warning(int bytes, int fit, Mode mode)
      throws Exception {
    var log = (Logger) LoggerFactory.getLogger(TopicListeners.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    log.addAppender(lines);
    try (var cluster = mode.start(1)) {
      RosterNode node = cluster.node();
      var _ = node.subscribe("news", String.class, this::hearAndBlock);
      publish(node, "first");
      assertThat(heard.take()).isEqualTo("first");
      String padding = " ".repeat(bytes);

      IntStream.range(0, fit + 20).forEach(i -> publish(node, i + padding));

      mayReturn.countDown();
      for (int i = 0; i < fit; i++) {
        assertThat(heard.take().toString().strip()).isEqualTo(String.valueOf(i));
      }
      publish(node, "last");
      assertThat(heard.take().toString().strip()).isEqualTo("last");
    } finally {
      log.detachAppender(lines);
    }
    assertThat(lines.list)
        .filteredOn(line -> line.getFormattedMessage().contains("topic news: dropped"))
        .hasSizeBetween(1, 10);
  }

  @ModeTest
  void closing_discards_the_queue_of_a_blocked_callback(Mode mode) throws Exception {
    try (var cluster = mode.start(1)) {
      RosterNode node = cluster.node();
      var thread = new CompletableFuture<Thread>();
      var subscription =
          node.subscribe(
              "news",
              Integer.class,
              number -> {
                thread.complete(Thread.currentThread());
                hearAndBlock(number);
              });
      publish(node, 1, 2);
      assertThat(heard.take()).isEqualTo(1);
      assertThat(node.topics().subscriptions()).containsEntry("news", 1);

      subscription.close();

      publish(node, 3);
      mayReturn.countDown();
      thread.get().join();
      assertThat(heard).isEmpty();
      assertThat(node.topics().subscriptions()).isEmpty();
    }
  }

  @ModeTest
  void a_callback_can_close_its_subscription(Mode mode) throws Exception {
    try (var cluster = mode.start(1)) {
      var subscription = new CompletableFuture<TopicSubscription>();
      var thread = new CompletableFuture<Thread>();
      var opened =
          cluster
              .node()
              .subscribe(
                  "news",
                  Integer.class,
                  number -> {
                    subscription.join().close();
                    heard.add(number);
                    thread.complete(Thread.currentThread());
                  });
      publish(cluster.node(), 1, 2);

      subscription.complete(opened);

      thread.get().join();
      assertThat(heard).containsExactly(1);
    }
  }

  @ModeTest
  void a_publication_of_a_worker_waits_for_its_state(Mode mode) throws Exception {
    var holdsCommits = new AtomicBoolean();
    var commit = new Scripted.Gate();
    var database = gated(holdsCommits, commit);
    try (var cluster =
        mode.start(List.of(Mode.options("a")), () -> Optional.of(database), words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      words.write(worker, "first");
      var _ = cluster.node().subscribe("news", String.class, heard::add);
      holdsCommits.set(true);

      worker.cast(
          words.tell(
              turn -> {
                turn.words().add("second");
                turn.worker().publish("news", "stored");
              }));
      commit.awaitEntered();
      publish(cluster.node(), "meanwhile");
      commit.open();

      assertThat(List.of(heard.take(), heard.take())).containsExactly("meanwhile", "stored");
    }
  }

  private static Database gated(AtomicBoolean holdsCommits, Scripted.Gate gate) {
    var database = new InMemoryDatabase("test", TestStore.SHARDS);
    return (Database)
        Proxy.newProxyInstance(
            Database.class.getClassLoader(),
            new Class<?>[] {Database.class},
            (_, method, args) -> {
              if (method.getName().equals("commit") && holdsCommits.get()) {
                gate.pass();
              }
              try {
                return method.invoke(database, args);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @ModeTest
  void a_handler_that_throws_publishes_nothing(Mode mode) throws Exception {
    try (var cluster = mode.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      var _ = cluster.node().subscribe("news", String.class, heard::add);

      worker.cast(
          words.tell(
              turn -> {
                turn.worker().publish("news", "failed");
                cluster.node().topics().publishLocally("news", "failed locally");
                Scripted.fail(turn);
              }));
      worker.cast(words.tell(turn -> turn.worker().publish("news", "handled")));

      assertThat(heard.take()).isEqualTo("handled");
    }
  }

  @ModeTest
  void a_worker_is_told_how_to_subscribe_instead(Mode mode) {
    try (var cluster = mode.start(1, words.perId)) {
      var result =
          words.call(
              cluster.worker(words.perId, "x"),
              turn -> turn.worker().subscribe("news", String.class, heard::add));

      assertThat(failureOf(result).toString()).contains("subscribe(topic)", "withTopics");
    }
  }

  @ModeTest
  void an_invalid_topic_and_a_stopped_node_are_refused(Mode mode) {
    RosterNode node;
    try (var cluster = mode.start(1)) {
      node = cluster.node();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> node.subscribe("", String.class, heard::add));
    }

    assertThatIllegalStateException()
        .isThrownBy(() -> node.subscribe("news", String.class, heard::add))
        .withMessageContaining("is closed");
  }
}
