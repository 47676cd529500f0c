package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Turn;
import io.roster.node.locks.LockResult;
import io.roster.node.locks.Locks;
import io.roster.node.toolbox.Toolbox;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** Locks in handlers, whose release waits for the store. */
class WorkerLocksTest {

  private final Scripted words = new Scripted();

  @ModeTest
  void a_message_that_is_undone_releases_its_lock(Mode mode) {
    var type = words.perId.withOutboxMax(1);
    try (var cluster = mode.start(1, type)) {
      var worker = cluster.worker(type, "x");
      var receiver = new Gate();
      worker.cast(
          words.tell(turn -> turn.worker().send(type, "y", words.tell(_ -> receiver.pass()))));

      var result =
          words.call(
              worker,
              turn -> {
                var _ = token(turn, TIMEOUT);
                turn.worker().send(type, "y", words.add("too many"));
                Scripted.replyWords(turn);
              });

      assertThat(result).isInstanceOf(CallResult.Failed.class);
      assertThat(cluster.node().locks().lock("l", TIMEOUT)).isInstanceOf(LockResult.Acquired.class);
      receiver.open();
    }
  }

  @ModeTest(cases = {"0", "60"})
  void a_worker_keeps_a_lock_within_a_handler_and_releases_it_between_two(int seconds, Mode mode) {
    try (var cluster = mode.start(1, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      var queued = new Gate();
      worker.cast(words.tell(_ -> queued.pass()));
      for (int i = 0; i < 20; i++) {
        worker.cast(
            words.tell(
                turn -> {
                  turn.words().add(token(turn, Duration.ofSeconds(seconds)));
                  turn.words().add(token(turn, Duration.ofSeconds(seconds)));
                }));
      }
      queued.open();

      List<String> tokens = words.read(worker);

      assertThat(tokens).hasSize(40);
      assertThat(Set.copyOf(tokens)).hasSize(20);
    }
  }

  @ModeTest(cases = {"a", "b"})
  void a_worker_that_always_has_messages_does_not_starve_a_waiter(String node, Mode mode) {
    try (var cluster = mode.start(2, words.perId)) {
      var worker = cluster.worker(words.perId, "x");
      var isOver = new AtomicBoolean();
      var again = new AtomicReference<Scripted.Tell>();
      again.set(
          words.tell(
              turn -> {
                if (!isOver.get()) {
                  var _ = token(turn, TIMEOUT);
                  ProcessContext self = turn.worker().self();
                  self.system().send(self.pid(), again.get());
                }
              }));
      worker.cast(again.get());
      var _ = words.read(worker);

      var result = cluster.node(node).locks().withLock("l", TIMEOUT, _ -> isOver.getAndSet(true));

      assertThat(result).isInstanceOf(LockResult.Acquired.class);
      cluster.settle();
    }
  }

  private static String token(Turn turn, Duration timeout) {
    Locks locks = Toolbox.of(turn.worker().self().system()).locks();
    return locks.withLock("l", timeout, lock -> String.valueOf(lock.token())).orElseThrow();
  }
}
