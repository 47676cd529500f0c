package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.junit.Scripted.Gate;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/** What a leave does to locks and servers. */
class LeavingNodeTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private final Gate gate = new Gate();
  private final List<String> terminated = new CopyOnWriteArrayList<>();

  @ModeTest(cases = {"false", "true"})
  void a_leave_waits_for_the_code_under_a_lock(boolean isProcess, Mode mode) throws Exception {
    try (var cluster = start(mode, LONG)) {
      RosterNode a = cluster.node("a");
      var job =
          new FutureTask<>(
              () ->
                  a.locks()
                      .withLock(
                          "l",
                          TIMEOUT,
                          lock -> {
                            gate.pass();
                            return a.locks()
                                .withLock("nested", TIMEOUT, _ -> lock.isHeld())
                                .orElseThrow();
                          }));
      var _ = isProcess ? a.system().spawn(_ -> job.run()) : Thread.startVirtualThread(job);
      gate.awaitEntered();

      var left = CompletableFuture.supplyAsync(a::leave, Thread::startVirtualThread);
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  a.locks()
                      .tryLock("l")
                      .equals(new LockResult.Unavailable<>("this node is stopping")));

      assertThat(cluster.node("b").locks().tryLock("l")).isEqualTo(new LockResult.Busy<>());
      gate.open();
      assertThat(job).succeedsWithin(TIMEOUT).isEqualTo(new LockResult.Acquired<>(true));
      assertThat(left).succeedsWithin(TIMEOUT);
    }
  }

  @ModeTest
  void a_lock_that_outlasts_the_stop_is_lost_before_another_node_gets_it(Mode mode) {
    try (var cluster = start(mode, Duration.ZERO)) {
      HeldLock stale = cluster.node("a").locks().lock("l", TIMEOUT).orElseThrow();

      var left = CompletableFuture.runAsync(() -> cluster.leave("a"), Thread::startVirtualThread);

      assertThat(
              cluster.node("b").locks().withLock("l", TIMEOUT, _ -> stale.isHeld()).orElseThrow())
          .isFalse();
      assertThat(left).succeedsWithin(TIMEOUT);
    }
  }

  @ModeTest
  void a_leave_waits_neither_for_its_caller_nor_for_an_idle_holder(Mode mode) {
    try (var cluster = start(mode, LONG)) {
      RosterNode a = cluster.node("a");
      a.system().spawn(self -> a.locks().withLock("leader", TIMEOUT, _ -> self.receive()));
      await().atMost(TIMEOUT).until(() -> !a.locks().list().isEmpty());

      var left =
          CompletableFuture.supplyAsync(
              () -> a.locks().withLock("own", TIMEOUT, _ -> a.leave()), Thread::startVirtualThread);

      assertThat(left).succeedsWithin(TIMEOUT).isInstanceOf(LockResult.Acquired.class);
    }
  }

  @ModeTest
  void servers_stop_newest_first_in_the_unspent_time_of_the_drain(Mode mode) {
    try (var cluster = start(mode, LONG)) {
      List.of("old", "middle", "new")
          .forEach(name -> cluster.node("a").system().start(new Server(name)));

      cluster.leave("a");

      assertThat(terminated).containsExactly("new", "middle", "old");
    }
  }

  private static TestCluster start(Mode mode, Duration drain) {
    var leaving = Mode.options("a").withDrainTimeout(drain).withStopTimeout(Duration.ofMillis(1));
    return mode.start(List.of(leaving, Mode.options("b"), Mode.options("c")));
  }

  private final class Server implements GenServer<String, String> {
    private final String name;

    Server(String name) {
      this.name = name;
    }

    @Override
    public Init<String> init(ProcessContext self) {
      return Init.ok(name);
    }

    @Override
    public Next<String> handle(String message, String state) {
      return Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, String state) {
      terminated.add(state);
    }
  }
}
