package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;

/** When {@link HeldLock#isHeld} becomes false. */
class HeldLockTest {
  @AutoClose private final TestCluster cluster;

  private final RosterNode a;

  HeldLockTest(Mode mode) {
    cluster =
        mode.start(
            List.of(
                Mode.options("a").withDrainTimeout(Duration.ofMinutes(10)),
                Mode.options("b"),
                Mode.options("c")));
    a = cluster.node("a");
  }

  @ModeTest
  void a_leave_ends_a_lock_before_its_name_is_released() {
    var taken = new CompletableFuture<HeldLock>();
    CompletableFuture<?> left;
    try (var protocols = new BusyProtocols()) {
      // The leave gets no further than the stop of the processes.
      a.system().start(new OnStop(() -> protocols.begin(a)));
      left =
          CompletableFuture.runAsync(
              () -> {
                taken.complete(a.locks().lock("l", TIMEOUT).orElseThrow());
                var _ = a.leave();
              },
              Thread::startVirtualThread);
      HeldLock lock = taken.join();

      await().atMost(TIMEOUT).until(() -> !lock.isHeld());

      assertThat(a.locks().holders()).singleElement().matches(a.system()::isAlive);
    }
    assertThat(left).succeedsWithin(TIMEOUT);
  }

  @ModeTest
  void a_close_ends_only_its_own_acquisition_however_often_it_is_repeated() {
    HeldLock outer = a.locks().lock("l", TIMEOUT).orElseThrow();
    HeldLock inner = a.locks().lock("l", TIMEOUT).orElseThrow();

    inner.close();
    inner.close();
    cluster.settle();

    assertThat(inner.isHeld()).isFalse();
    assertThat(outer.isHeld()).isTrue();
    assertThat(cluster.node("b").locks().tryLock("l")).isEqualTo(new LockResult.Busy<>());
  }

  @ModeTest
  void the_lock_of_a_thread_that_has_ended_is_not_held() {
    HeldLock stale =
        CompletableFuture.supplyAsync(
                () -> a.locks().lock("l", TIMEOUT).orElseThrow(), Thread::startVirtualThread)
            .join();

    assertThat(cluster.node("b").locks().withLock("l", TIMEOUT, _ -> stale.isHeld()))
        .isEqualTo(new LockResult.Acquired<>(false));
  }

  private record OnStop(Runnable action) implements GenServer<String, String> {
    @Override
    public Init<String> init(ProcessContext self) {
      return Init.ok("");
    }

    @Override
    public Next<String> handle(String message, String state) {
      return Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, String state) {
      action.run();
    }
  }
}
