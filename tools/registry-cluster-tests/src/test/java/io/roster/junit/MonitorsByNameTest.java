package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;

/** Node a monitors names before they have reached it. */
@Timeout(180)
class MonitorsByNameTest {

  /** More than the changes that a node sends without a pause. */
  private static final int NAMES = 300;

  private final Scripted words = new Scripted();
  private final Queue<ExitReason> downs = new ConcurrentLinkedQueue<>();

  @ModeTest
  void a_monitor_and_a_stop_find_a_new_or_restarted_owner(Mode mode) {
    try (var cluster = mode.start(2)) {
      RosterNode a = cluster.node("a");
      RosterNode b = cluster.node("b");
      for (int i = 0; i < NAMES; i++) {
        String name = "room" + i;
        Pid first = open(b, name);
        if (i % 4 < 2) {
          a.names().await(name, TIMEOUT);
          b.system().exit(first, ExitReason.killed());
          open(b, name);
        }
        if (i % 2 == 0) {
          monitor(a, name);
        } else {
          assertThat(a.names().ref(name).stop(ExitReason.shutdown(), TIMEOUT))
              .contains(ExitReason.shutdown());
        }
      }

      assertWatched(cluster, NAMES / 2);
    }
  }

  @ModeTest
  void a_monitor_finds_an_id_that_has_just_replied(Mode mode) {
    try (var cluster = mode.start(2, it -> it.worker(words.perId))) {
      for (int i = 0; i < NAMES; i++) {
        words.read(cluster.node("a").worker(words.perId, "w" + i));
        monitor(cluster.node("a"), "words/w" + i);
      }

      assertWatched(cluster, NAMES);
    }
  }

  @ModeTest
  void a_monitor_finds_a_worker_that_another_node_has_just_declared(Mode mode) {
    try (var cluster = mode.start(2, it -> it.worker(words.declared))) {
      for (int i = 0; i < 100; i++) {
        cluster.node("b").fleet().start("w" + i, words.declared, "");
        monitor(cluster.node("a"), "w" + i);
      }
      assertWatched(cluster, 100);

      monitor(cluster.node("a"), "nobody");
      awaitMisses(1);
    }
  }

  @ModeTest(cases = {"", RosterCluster.SQLITE})
  void a_monitor_wakes_an_idle_worker_and_creates_none(String store, Mode mode) {
    var type = words.perId.withIdleTimeout(Duration.ofMinutes(1));
    try (var cluster = mode.start(2, store, it -> it.worker(type))) {
      RosterNode a = cluster.node("a");
      List<String> ids = IntStream.range(0, 8).mapToObj(i -> "w" + i).toList();
      ids.forEach(id -> words.write(a.worker(type, id), id));
      cluster.advance(Duration.ofMinutes(3));
      assertThat(a.names().count("")).isZero();

      var called =
          a.names()
              .ref("words/w0")
              .<List<String>>call(reply -> words.ask(reply, Scripted::replyWords), TIMEOUT);
      ids.forEach(id -> monitor(a, "words/" + id));
      assertWatched(cluster, ids.size());
      assertThat(called.orElseThrow()).containsExactly("w0");

      ids.forEach(id -> a.fleet().stop(new ProcessName("words/" + id)));
      await().atMost(TIMEOUT).until(() -> downs.size() == ids.size());
      cluster.settle();
      downs.clear();
      int processes = a.system().processes().size();
      for (String id : ids) {
        monitor(a, "words/" + id);
        monitor(a, "words/unused-" + id);
      }
      awaitMisses(2 * ids.size());
      cluster.settle();
      assertThat(a.fleet().workers()).isEmpty();
      assertThat(a.system().processes()).hasSizeLessThanOrEqualTo(processes);
    }
  }

  private static Pid open(RosterNode node, String name) {
    Pid pid = node.system().spawn(ProcessContext::receive);
    node.names().register(name, pid);
    return pid;
  }

  private void monitor(RosterNode node, String name) {
    var done = new CompletableFuture<Boolean>();
    node.system()
        .spawn(
            self -> {
              self.monitor(node.names().via(name));
              done.complete(true);
              downs.add(self.receive(Signal.Down.class).reason());
            });
    assertThat(done).succeedsWithin(TIMEOUT);
  }

  private void assertWatched(TestCluster cluster, int owners) {
    cluster.settle();
    assertThat(downs).isEmpty();
    assertThat(cluster.node().names().names().values())
        .hasSize(owners)
        .allMatch(
            pid ->
                cluster.node(pid.nodeName().value()).system().info(pid).orElseThrow().watchers()
                    > 0);
  }

  private void awaitMisses(int count) {
    await().atMost(TIMEOUT).until(() -> downs.size() == count);
    assertThat(downs).containsOnly(ExitReason.noProcess());
  }
}
