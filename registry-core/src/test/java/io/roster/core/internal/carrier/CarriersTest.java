package io.roster.core.internal.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.HashSet;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@SuppressWarnings("ThreadPriorityCheck") // the tests are about yielding
class CarriersTest {

  /** Stops the busy loops after each test. */
  private final AtomicBoolean over = new AtomicBoolean();

  @AfterEach
  void end() {
    over.set(true);
  }

  private static Thread start(Carriers carriers, Runnable code) {
    return VirtualThreads.builder(carriers).start(code);
  }

  /** Queues {@code code} behind a CPU-bound thread. */
  private void startBehindOneThatComputes(Carriers carriers, Runnable code) {
    start(
        carriers,
        () -> {
          start(carriers, code);
          compute();
        });
  }

  private void compute() {
    while (!over.get()) {
      Thread.onSpinWait();
    }
  }

  @Test
  void carriers_are_used_unless_disabled() {
    assertThat(Carriers.arePresent())
        .isEqualTo(!"jdk".equals(System.getProperty("roster.carriers")));
  }

  @Test
  void a_woken_thread_runs_on_the_carrier_that_woke_it() {
    var carriers = new Carriers(4);
    var ran = new Probe<Thread>();
    start(
        carriers,
        () -> {
          for (int i = 0; i < 100; i++) {
            start(carriers, () -> ran.put(VirtualThreads.currentCarrier()));
            Thread.yield();
          }
          ran.put(VirtualThreads.currentCarrier());
        });

    assertThat(new HashSet<>(ran.next(101))).hasSize(1);
  }

  @Test
  void threads_that_overflow_the_run_queue_still_run() {
    var carriers = new Carriers(1);
    var ran = new CountDownLatch(5_000);
    start(
        carriers,
        () -> {
          for (int i = 0; i < 5_000; i++) {
            start(carriers, ran::countDown);
          }
        });

    LocalNode.eventually("all have run", () -> ran.getCount() == 0);
  }

  @Test
  void yielding_threads_do_not_starve_the_shared_queue() {
    var carriers = new Carriers(1);
    var ran = new Probe<String>();
    for (int i = 0; i < 3; i++) {
      start(
          carriers,
          () -> {
            while (!over.get()) {
              Thread.yield();
            }
          });
    }
    start(carriers, () -> ran.put("came"));

    assertThat(ran.next()).isEqualTo("came");
  }

  @Test
  void step_yields_to_waiting_threads() {
    var carriers = new Carriers(1);
    var ran = new Probe<String>();
    start(
        carriers,
        () -> {
          start(carriers, () -> ran.put("had its turn"));
          while (!over.get()) {
            Carriers.step();
          }
        });

    assertThat(ran.next()).isEqualTo("had its turn");
  }

  @Test
  void work_moves_from_a_busy_carrier_to_an_idle_one() {
    var carriers = balanced(2);
    var ran = new Probe<String>();
    startBehindOneThatComputes(carriers, () -> ran.put("moved"));

    assertThat(ran.next()).isEqualTo("moved");
  }

  @Test
  void carriers_are_added_under_load_and_removed_afterwards() {
    var carriers = balanced(2);
    var ran = new Probe<String>();
    var _ = start(carriers, this::compute);
    var _ = start(carriers, this::compute);
    var count = new Probe<Integer>();
    start(carriers, () -> count.put(carriers.carriers().size()));

    assertThat(count.next()).isGreaterThan(2);

    over.set(true);
    LocalNode.eventually("the others have gone", () -> carriers.carriers().size() == 2);
    start(carriers, () -> ran.put("still runs"));
    assertThat(ran.next()).isEqualTo("still runs");
  }

  @Test
  void the_balancer_sleeps_while_idle_and_wakes_for_work() {
    var carriers = new Carriers(2);
    var balancer = BalancerThread.start(carriers);
    var ran = new Probe<String>();
    for (int i = 0; i < 3; i++) {
      LocalNode.eventually("it sleeps", balancer::isAsleep);
      over.set(false);
      startBehindOneThatComputes(carriers, () -> ran.put("moved"));
      assertThat(ran.next()).isEqualTo("moved");
      over.set(true);
    }
  }

  @Test
  void the_balancer_sleeps_a_few_checks_after_the_work_ends() {
    var carriers = new Carriers(2);
    var balancer = BalancerThread.start(carriers);

    // On a busy machine, one attempt can add carriers, which keeps the balancer awake.
    LocalNode.eventually("ten checks suffice", () -> checksAfterWork(carriers, balancer) <= 10);
  }

  private long checksAfterWork(Carriers carriers, BalancerThread balancer) {
    LocalNode.eventually("it sleeps", balancer::isAsleep);
    long asleep = balancer.waits();
    var ends = new AtomicBoolean();
    start(
        carriers,
        () -> {
          while (!ends.get() && !over.get()) {
            Thread.onSpinWait();
          }
        });
    LocalNode.eventually("it checks", () -> balancer.waits() > asleep + 2);

    ends.set(true);
    LocalNode.eventually("the work has ended", carriers::areAllIdle);
    long idle = balancer.waits();
    LocalNode.eventually("it sleeps again", balancer::isAsleep);
    return balancer.waits() - idle;
  }

  @Test
  void the_threads_end_without_a_hold_and_return_for_a_virtual_thread_that_is_left() {
    var carriers = new Carriers(2);
    var balancer = BalancerThread.start(carriers);
    var threads = new HashSet<Thread>(carriers.carriers());
    threads.add(balancer.thread());
    var turns = new Probe<Thread>();
    var next = new Semaphore(0);
    start(
        carriers,
        () -> {
          for (int i = 0; i < 20; i++) {
            next.acquireUninterruptibly();
            turns.put(VirtualThreads.currentCarrier());
          }
        });

    carriers.release();

    for (int i = 0; i < 20; i++) {
      LocalNode.eventually("they have ended", () -> threads.stream().noneMatch(Thread::isAlive));
      next.release();
      threads.add(turns.next());
    }
  }

  @Test
  void a_carrier_survives_a_task_that_throws() {
    var carriers = new Carriers(1);
    var failures = new Probe<Throwable>();
    var ran = new Probe<String>();
    carriers.carriers().getFirst().setUncaughtExceptionHandler((_, thrown) -> failures.put(thrown));
    carriers.executeAnywhere(
        () -> {
          throw new IllegalStateException("broken");
        });
    start(carriers, () -> ran.put("goes on"));

    assertThat(failures.next()).hasMessage("broken");
    assertThat(ran.next()).isEqualTo("goes on");
  }

  @Test
  void a_carrier_that_becomes_idle_misses_no_wake_up() throws Exception {
    long seed = new Random().nextLong();
    var random = new Random(seed);
    var carriers = new Carriers(2);
    for (int round = 0; round < 3_000; round++) {
      int threads = 1 + random.nextInt(4);
      var ran = new CountDownLatch(threads);
      var last = new AtomicInteger(threads);
      for (int i = 0; i < threads; i++) {
        Thread waiting =
            start(
                carriers,
                () -> {
                  LockSupport.park();
                  last.decrementAndGet();
                  ran.countDown();
                });
        for (int pause = random.nextInt(200); pause > 0; pause--) {
          Thread.onSpinWait();
        }
        LockSupport.unpark(waiting);
      }
      assertThat(ran.await(20, TimeUnit.SECONDS))
          .as("round %s of seed %s, left: %s", round, seed, last)
          .isTrue();
    }
  }

  private static Carriers balanced(int min) {
    var carriers = new Carriers(min);
    carriers.startBalancer();
    return carriers;
  }
}
