package io.roster.core.internal.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@SuppressWarnings("ThreadPriorityCheck") // the tests are about yielding
class CarrierIoTest {

  private final Wire wire = new Wire();
  private final AtomicBoolean over = new AtomicBoolean();

  @AfterEach
  void end() {
    over.set(true);
  }

  @Test
  void a_thread_that_io_wakes_runs_on_the_carrier_that_did_the_io() {
    var carriers = new Carriers(4);
    carriers.begin(wire);
    var ran = new Probe<Thread>();
    for (int i = 0; i < 100; i++) {
      wire.arrives(
          () -> {
            ran.put(Thread.currentThread());
            start(carriers, () -> ran.put(VirtualThreads.currentCarrier()));
          });

      var threads = ran.next(2);
      assertThat(threads.get(0)).isInstanceOf(Carrier.class).isSameAs(threads.get(1));
    }
  }

  /** As when it needs a lock that a virtual thread holds. */
  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "2, true", "2, false"})
  void io_that_waits_for_a_thread_does_not_keep_it_from_running(int count, boolean isWokenByIo) {
    var carriers = new Carriers(count);
    var balancer = BalancerThread.start(carriers);
    carriers.begin(wire);
    var ran = new Probe<String>();

    for (int i = 0; i < 3; i++) {
      var released = new CompletableFuture<Boolean>();
      LocalNode.eventually("the balancer sleeps", balancer::isAsleep);
      wire.arrives(
          () -> {
            if (isWokenByIo) {
              start(carriers, () -> released.complete(true));
            }
            ran.put("waits");
            released.join();
            ran.put("goes on");
          });
      assertThat(ran.next()).isEqualTo("waits");
      if (!isWokenByIo) {
        start(carriers, () -> released.complete(true));
      }

      assertThat(ran.next()).isEqualTo("goes on");
    }
  }

  @Test
  void a_busy_carrier_does_not_block_io() {
    var carriers = new Carriers(2);
    carriers.startBalancer();
    carriers.begin(wire);
    var ran = new Probe<String>();
    wire.arrives(
        () ->
            start(
                carriers,
                () -> {
                  ran.put("computes");
                  while (!over.get()) {
                    Thread.onSpinWait();
                  }
                }));
    assertThat(ran.next()).isEqualTo("computes");

    wire.arrives(() -> ran.put("came"));

    assertThat(ran.next()).isEqualTo("came");
  }

  @Test
  void io_continues_when_all_carriers_are_busy() throws InterruptedException {
    // Not a probe: a thread could park in its lock.
    var computing = new CountDownLatch(ScalingRule.of(1).max());
    var carriers = new Carriers(1);
    carriers.startBalancer();
    carriers.begin(wire);
    var ran = new Probe<String>();
    for (int i = 0; i < 20; i++) {
      start(
          carriers,
          () -> {
            computing.countDown();
            while (!over.get()) {
              Thread.onSpinWait();
            }
          });
    }
    computing.await();

    wire.arrives(() -> ran.put("came"));

    assertThat(ran.next()).isEqualTo("came");
  }

  @Test
  void a_thread_woken_by_a_stopping_carrier_runs_on_another() throws InterruptedException {
    var computing = new CountDownLatch(2);
    var carriers = new Carriers(2);
    var ran = new Probe<String>();
    var second = new AtomicBoolean();
    for (var until : List.of(over, second)) {
      start(
          carriers,
          () -> {
            computing.countDown();
            while (!until.get()) {
              Thread.onSpinWait();
            }
          });
    }
    computing.await();
    carriers.begin(wire);
    carriers.resize(1);
    wire.arrives(
        () -> {
          start(carriers, () -> ran.put("woken"));
          over.set(true);
        });

    second.set(true);

    assertThat(ran.next()).isEqualTo("woken");
  }

  @Test
  void yielding_threads_do_not_starve_io() {
    var carriers = new Carriers(1);
    carriers.begin(wire);
    var ran = new Probe<String>();
    for (int i = 0; i < 2; i++) {
      start(
          carriers,
          () -> {
            while (!over.get()) {
              Thread.yield();
            }
          });
    }

    wire.arrives(() -> ran.put("came"));

    assertThat(ran.next()).isEqualTo("came");
  }

  @Test
  void a_carrier_that_waits_for_io_misses_no_wake_up() throws InterruptedException {
    var carriers = new Carriers(1);
    carriers.begin(wire);
    for (int i = 0; i < 10_000; i++) {
      var ran = new CountDownLatch(1);
      start(carriers, ran::countDown);
      assertThat(ran.await(20, TimeUnit.SECONDS)).as("round %s", i).isTrue();
    }
  }

  private static void start(Carriers carriers, Runnable code) {
    var _ = VirtualThreads.builder(carriers).start(code);
  }

  /** Fake I/O whose events are tasks. */
  private static final class Wire implements CarrierIo {

    private final LinkedBlockingQueue<Runnable> arrived = new LinkedBlockingQueue<>();
    private final ReentrantLock held = new ReentrantLock();
    private final AtomicBoolean hasRun = new AtomicBoolean();

    void arrives(Runnable task) {
      arrived.add(task);
    }

    @Override
    public boolean poll() {
      return await(() -> false);
    }

    @Override
    public boolean await(BooleanSupplier mayWait) {
      if (!held.tryLock()) {
        return false;
      }
      try {
        hasRun.set(true);
        var task = arrived.poll();
        if (task == null && mayWait.getAsBoolean()) {
          task = arrived.take();
        }
        if (task != null) {
          task.run();
        }
        return true;
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      } finally {
        held.unlock();
      }
    }

    @Override
    public void wake() {
      arrived.add(() -> {});
    }

    @Override
    public boolean isDue() {
      return !arrived.isEmpty();
    }

    @Override
    public boolean isNeglected() {
      return !hasRun.getAndSet(false) && !held.isLocked();
    }
  }
}
