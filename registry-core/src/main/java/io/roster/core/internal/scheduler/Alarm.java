package io.roster.core.internal.scheduler;

import io.roster.core.time.Timers;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Implements the timeouts of one process's waits. Only one thread waits at a time. */
public final class Alarm {

  /*
   * Most waits finish long before their deadline, so they share a timer. A wait stores its
   * deadline and keeps an existing timer that fires no later. When the timer fires, it is
   * rescheduled for the current deadline, if there is one. The waiter writes the deadline and then
   * reads the timer; the timer removes itself and then reads the deadline. So at least one sees
   * the other. Scheduling a timer takes a lock, which can consume the thread's park permit. After
   * scheduling, park() therefore returns so that the caller checks its condition again. The alarm
   * holds no lock of its own, because that could block the shared timer thread.
   *
   * A timer for each wait would cut the rate of calls to a quarter.
   */

  private final Timers timers;
  private volatile @Nullable Thread waiting;
  private volatile long waitDeadline;
  private final AtomicReference<@Nullable Timeout> pending = new AtomicReference<>();
  private volatile boolean stopped;

  public Alarm(Timers timers) {
    this.timers = timers;
  }

  /**
   * Parks until {@code deadline} ({@link System#nanoTime}) at the latest. May return spuriously.
   */
  public void park(Object blocker, long deadline) {
    waitDeadline = deadline;
    waiting = Thread.currentThread();
    Timeout current = pending.get();
    if (current == null || current.at - deadline > 0) {
      schedule(deadline);
    } else {
      LockSupport.park(blocker);
    }
    waiting = null;
  }

  private void schedule(long at) {
    var timeout = new Timeout(at);
    Timeout current;
    do {
      current = pending.get();
      if (stopped || (current != null && current.at - at <= 0)) {
        return;
      }
    } while (!pending.compareAndSet(current, timeout));
    if (current != null) {
      current.cancel();
    }
    timeout.start();
    if (stopped) {
      // A concurrent cancel() may have missed this timer.
      cancel();
    }
  }

  private void fired(Timeout timeout) {
    // Fails if an earlier timer has replaced this one.
    if (!pending.compareAndSet(timeout, null)) {
      return;
    }
    Thread waiter = waiting;
    if (waiter == null) {
      return;
    }
    long deadline = waitDeadline;
    if (deadline - System.nanoTime() <= 0) {
      LockSupport.unpark(waiter);
    } else {
      schedule(deadline);
    }
  }

  public boolean isSet() {
    return pending.get() != null;
  }

  /** Cancels the timer and prevents new ones. */
  public void cancel() {
    stopped = true;
    Timeout current = pending.getAndSet(null);
    if (current != null) {
      current.cancel();
    }
  }

  private final class Timeout {

    private static final Scheduled CANCELLED = () -> false;

    private final long at;

    private final AtomicReference<@Nullable Scheduled> timer = new AtomicReference<>();

    private Timeout(long at) {
      this.at = at;
    }

    private void start() {
      Scheduled scheduled =
          timers.after(Duration.ofNanos(at - System.nanoTime()), () -> fired(this));
      if (!timer.compareAndSet(null, scheduled)) {
        scheduled.cancel();
      }
    }

    private void cancel() {
      Scheduled scheduled = timer.getAndSet(CANCELLED);
      if (scheduled != null) {
        scheduled.cancel();
      }
    }
  }
}
