package io.roster.core.internal.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallThreadsTest {

  private final CallThreads callThreads = new CallThreads(Thread.ofVirtual().factory());
  private final Probe<Thread> ran = new Probe<>();

  @AfterEach
  void close() {
    callThreads.close();
  }

  private void note(ThreadContext running) {
    ran.put(Thread.currentThread());
  }

  private static void awaitWaiting(Thread thread) {
    LocalNode.eventually(
        "it waits",
        () ->
            LockSupport.getBlocker(thread) instanceof PooledThread
                && thread.getState() == Thread.State.WAITING);
  }

  @Test
  void a_caller_always_gets_the_same_thread() {
    assertThat(callThreads.run(this::note)).isTrue();
    Thread first = ran.next();
    for (int i = 0; i < 10; i++) {
      awaitWaiting(first);

      assertThat(callThreads.run(this::note)).isTrue();
      assertThat(ran.next()).isSameAs(first);
    }
  }

  @Test
  void a_busy_thread_rejects_work() throws InterruptedException {
    var go = new CountDownLatch(1);
    var work = new Probe<Thread>();
    callThreads.run(
        _ -> {
          work.put(Thread.currentThread());
          try {
            go.await();
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        });
    Thread thread = work.next();

    assertThat(callThreads.run(this::note)).isFalse();

    go.countDown();
    awaitWaiting(thread);
    assertThat(callThreads.run(this::note)).isTrue();
    assertThat(ran.next()).isSameAs(thread);
    assertThat(ran.isEmpty()).isTrue();
  }

  @Test
  void a_late_interrupt_does_not_reach_the_next_work() {
    callThreads.run(this::note);
    Thread thread = ran.next();
    awaitWaiting(thread);
    thread.interrupt();
    LocalNode.eventually("it is taken up", () -> !thread.isInterrupted());
    awaitWaiting(thread);
    var interrupted = new Probe<Boolean>();

    callThreads.run(_ -> interrupted.put(Thread.currentThread().isInterrupted()));

    assertThat(interrupted.next()).isFalse();
  }

  @Test
  void close_stops_idle_and_busy_threads() {
    var go = new CountDownLatch(1);
    callThreads.run(this::note);
    Thread waiting = ran.next();
    awaitWaiting(waiting);
    var other = new CallThreads(Thread.ofVirtual().factory());
    other.run(
        running -> {
          note(running);
          LocalNode.eventually("it may end", () -> go.getCount() == 0);
        });
    Thread working = ran.next();

    callThreads.close();
    other.close();
    go.countDown();

    LocalNode.eventually("both have ended", () -> !waiting.isAlive() && !working.isAlive());
    assertThat(callThreads.run(this::note)).isFalse();
  }
}
