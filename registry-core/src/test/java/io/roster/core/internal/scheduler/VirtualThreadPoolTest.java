package io.roster.core.internal.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.HashSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class VirtualThreadPoolTest {

  private final VirtualThreadPool pool =
      new VirtualThreadPool(Thread.ofVirtual().name("worker@a").factory());

  @AfterEach
  void close() {
    pool.close();
  }

  private static void awaitWaiting(Thread thread) {
    LocalNode.eventually(
        "it waits",
        () ->
            !thread.isInterrupted()
                && LockSupport.getBlocker(thread) instanceof PooledThread
                && thread.getState() == Thread.State.WAITING);
  }

  @Test
  void an_idle_thread_clears_a_stray_interrupt() {
    var ran = new Probe<Thread>();
    var interrupted = new Probe<Boolean>();
    pool.run(_ -> ran.put(Thread.currentThread()));
    Thread thread = ran.next();
    awaitWaiting(thread);

    thread.interrupt();
    awaitWaiting(thread);
    pool.run(
        _ -> {
          ran.put(Thread.currentThread());
          interrupted.put(Thread.currentThread().isInterrupted());
        });

    assertThat(ran.next()).isSameAs(thread);
    assertThat(interrupted.next()).isFalse();
  }

  @Test
  void the_interrupt_flag_is_cleared_between_two_tasks() {
    var others = new CountDownLatch(1);
    var threads = new AtomicInteger();
    var ran = new Probe<Thread>();
    var interrupted = new Probe<Boolean>();
    var factory = Thread.ofVirtual().factory();
    // Other threads are blocked, so the first thread runs both tasks without parking.
    try (var alone =
        new VirtualThreadPool(
            work ->
                threads.incrementAndGet() == 1
                    ? factory.newThread(work)
                    : factory.newThread(
                        () -> {
                          awaitOpen(others);
                          work.run();
                        }))) {
      alone.run(
          _ -> {
            ran.put(Thread.currentThread());
            alone.run(
                _ -> {
                  ran.put(Thread.currentThread());
                  interrupted.put(Thread.currentThread().isInterrupted());
                });
            Thread.currentThread().interrupt();
          });

      assertThat(ran.next()).isSameAs(ran.next());
      assertThat(interrupted.next()).isFalse();
      others.countDown();
    }
  }

  @Test
  void threads_are_woken_one_at_a_time() {
    var gate = new CountDownLatch(1);
    var threads = new AtomicInteger();
    var opened = new CountDownLatch(1);
    var ran = new Probe<Boolean>();
    var late = Thread.ofVirtual().factory();
    try (var gated =
        new VirtualThreadPool(
            work -> {
              threads.incrementAndGet();
              return late.newThread(
                  () -> {
                    awaitOpen(gate);
                    work.run();
                  });
            })) {
      gated.run(
          _ -> {
            awaitOpen(opened);
            ran.put(true);
          });
      gated.run(_ -> opened.countDown());
      assertThat(threads).hasValue(1);

      gate.countDown();

      assertThat(ran.next()).isTrue();
      assertThat(threads).hasValue(2);
    }
  }

  @Test
  void blocked_work_does_not_block_the_queue() {
    var ran = new Probe<Integer>();
    int pairs = 10_000;
    for (int i = 0; i < pairs; i++) {
      int number = i;
      var opened = new CountDownLatch(1);
      pool.run(
          _ -> {
            awaitOpen(opened);
            ran.put(number);
          });
      pool.run(_ -> opened.countDown());
    }

    var seen = new HashSet<Integer>();
    for (int i = 0; i < pairs; i++) {
      seen.add(ran.next());
    }
    assertThat(seen).hasSize(pairs);
  }

  @Test
  void work_can_wait_for_work_that_it_submits() {
    var ran = new Probe<Boolean>();
    for (int i = 0; i < 10_000; i++) {
      pool.run(
          _ -> {
            var opened = new CountDownLatch(1);
            pool.run(_ -> opened.countDown());
            awaitOpen(opened);
            ran.put(true);
          });
      // One at a time: more queued work would hide a lost wake-up.
      ran.next();
    }
  }

  @Test
  void a_reused_thread_knows_its_current_process() {
    try (var system = ProcessSystem.local("a")) {
      var seen = new Probe<Pid>();
      for (int i = 0; i < 1_000; i++) {
        Pid pid = system.spawn(_ -> seen.put(system.self()));

        assertThat(seen.next()).isEqualTo(pid);
      }
    }
  }

  private static void awaitOpen(CountDownLatch opened) {
    try {
      opened.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("expected nobody to interrupt", e);
    }
  }
}
