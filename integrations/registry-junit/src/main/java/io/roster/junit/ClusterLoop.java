package io.roster.junit;

import io.roster.core.machine.Scheduler;
import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs the parts, links, stores and timers of all nodes, and the clocks. Processes
 * run on their usual threads. Thread-safe.
 */
final class ClusterLoop implements Executor, AutoCloseable {

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final long LIST_STEP_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private static final Logger LOG = LoggerFactory.getLogger(ClusterLoop.class);

  /** For the timers of processes. Only the test moves it. */
  final MovableTimers testTime = new MovableTimers(() -> 0);

  /** For Roster's retries and delays. It also follows real time, so that no call waits forever. */
  final MovableTimers protocolTime;

  /**
   * For the leases of the majority list. It moves with {@link #protocolTime}, but never so far in
   * one step that a lease runs out. So a test can skip days without a renewal for each second.
   */
  private final MovableTimers listTime;

  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().daemon().name("test-cluster").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private final AtomicLong submitted = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();

  ClusterLoop(boolean skipsPauses) {
    var pauseless = new PauselessTicker(Ticker.SYSTEM);
    protocolTime = new MovableTimers(skipsPauses ? pauseless : Ticker.SYSTEM);
    listTime = new MovableTimers(pauseless);
    Runnable tick =
        () -> {
          pauseless.beat();
          protocolTime.fireDue();
          listTime.fireDue();
        };
    var _ = thread.scheduleWithFixedDelay(tick, 5, 5, TimeUnit.MILLISECONDS);
  }

  void advanceProtocols(long nanos) {
    listTime.advance(Math.min(nanos, LIST_STEP_NANOS_MAX));
    protocolTime.advance(nanos);
  }

  @Override
  public void execute(Runnable task) {
    submitted.incrementAndGet();
    thread.execute(
        () -> {
          run(task);
          completed.incrementAndGet();
        });
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable thrown) { // an Error too: the executor would swallow it
      LOG.error("test cluster: a listener or timer failed", thrown);
    }
  }

  /** Runs {@code task} after all earlier tasks and waits for it. */
  void executeAndWait(Runnable task) {
    try {
      CompletableFuture.runAsync(task, this).get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the cluster", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError(
          "expected listeners and timers that do not block, got: one that has run for %d s"
              .formatted(TIMEOUT.toSeconds()),
          e);
    }
  }

  long submitted() {
    return submitted.get();
  }

  long completed() {
    return completed.get();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /** One node's share of the loop, on the protocol's clock. */
  final class Inbox implements Scheduler {

    private final Queue<Runnable> held = new ArrayDeque<>();
    private boolean isHeld;
    private volatile boolean isClosed;

    @Override
    public void execute(Runnable task) {
      ClusterLoop.this.execute(
          () -> {
            if (isHeld) {
              held.add(task);
            } else if (!isClosed) {
              task.run();
            }
          });
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      return protocolTime.after(delay, () -> execute(task));
    }

    @Override
    public long nowNanos() {
      return protocolTime.nowNanos();
    }

    /** The scheduler of one of the node's parts. */
    Scheduler forPart(String name) {
      return !name.equals("majority")
          ? this
          : new Scheduler() {
            @Override
            public void execute(Runnable task) {
              Inbox.this.execute(task);
            }

            @Override
            public Scheduled after(Duration delay, Runnable task) {
              return listTime.after(delay, () -> execute(task));
            }

            @Override
            public long nowNanos() {
              return listTime.nowNanos();
            }
          };
    }

    /** Keeps the node's tasks until {@link #release}. Call it on the loop. */
    void hold() {
      isHeld = true;
    }

    /** Call it on the loop. */
    void release() {
      isHeld = false;
      while (!held.isEmpty()) {
        run(held.remove());
      }
    }

    /** Drops all tasks from now on. */
    void close() {
      isClosed = true;
    }
  }
}
