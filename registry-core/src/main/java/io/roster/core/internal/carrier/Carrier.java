package io.roster.core.internal.carrier;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A platform thread that runs virtual threads. A turn lasts until the thread parks or yields. */
final class Carrier extends Thread {

  /** Turns between polls of the shared queue. A prime, to avoid resonance with periodic work. */
  private static final int SHARED_EVERY = 61;

  /** Calls of {@link Carriers#step} before a thread yields. */
  private static final int STEPS_MAX = 128;

  private final Carriers pool;

  private final RunQueue queue = new RunQueue();

  /** Only this carrier writes it. May overflow. */
  private final AtomicInteger turns = new AtomicInteger();

  private int steps;

  private boolean isIoDue;

  /** Set by the thread that removed this carrier from the idle list. */
  private volatile boolean awake;

  private volatile boolean awaitsIo;

  Carrier(Carriers pool, int number) {
    // Inherits nothing, because it outlives the application that started it.
    super(null, null, "roster-carrier-" + number, 0, false);
    this.pool = pool;
    setDaemon(true);
  }

  boolean belongsTo(Carriers other) {
    return pool.equals(other);
  }

  /** Queues a task, or returns false if the queue is full. Call it only on this carrier. */
  boolean offer(Runnable task) {
    boolean isQueued = queue.offer(task);
    if (awaitsIo) {
      VarHandle.fullFence();
      pool.wakeBalancer(); // the I/O may go on to wait for that task
    }
    return isQueued;
  }

  @Nullable Runnable poll() {
    return queue.poll();
  }

  int waiting() {
    return queue.length();
  }

  int turns() {
    return turns.getOpaque();
  }

  /** Makes the next step the last before a yield. */
  void spendSteps() {
    steps = STEPS_MAX - 1;
  }

  /** Counts a step and returns whether the running thread should yield. */
  boolean shouldYield() {
    if (++steps % STEPS_MAX != 0) {
      return false;
    }
    var io = pool.io();
    // Write outgoing messages while they are still in this core's cache.
    isIoDue = io != null && io.isDue();
    return isIoDue || !queue.isEmpty();
  }

  @Override
  public void run() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (Throwable thrown) {
        // Virtual threads handle their own exceptions. The carrier must survive any other.
        getUncaughtExceptionHandler().uncaughtException(this, thrown);
      }
    }
  }

  /** Waits for a task. Returns null if this carrier should stop. */
  private @Nullable Runnable next() {
    int turn = turns.getPlain() + 1;
    turns.setOpaque(turn);
    boolean isSharedDue = turn % SHARED_EVERY == 0;
    if (isIoDue || isSharedDue) {
      isIoDue = false;
      pollIo();
    }
    Runnable task = isSharedDue ? pool.pollShared() : null;
    while (task == null) {
      task = queue.poll();
      if (task == null) {
        task = pool.pollShared();
      }
      if (task == null && !await()) {
        return null;
      }
    }
    return task;
  }

  private boolean await() {
    if (pool.retireIfSurplus(this)) {
      pool.handOverIo(this);
      return false;
    }
    awake = false;
    pool.becomeIdle(this);
    while (!awake) {
      if (awaitIo()) {
        if (!queue.isEmpty() && pool.tryResume(this)) {
          break;
        }
      } else if (!awake) {
        LockSupport.park(this);
      }
    }
    pool.wakeBalancer();
    return true;
  }

  /** Returns false if no I/O is installed or another thread is performing it. */
  private boolean awaitIo() {
    var io = pool.io();
    if (io == null) {
      return false;
    }
    awaitsIo = true;
    try {
      return io.await(this::mayWait);
    } finally {
      awaitsIo = false;
    }
  }

  private boolean mayWait() {
    return !awake && queue.isEmpty();
  }

  private void pollIo() {
    var io = pool.io();
    if (io != null) {
      var unused = io.poll();
    }
  }

  /** This writes `awake` and then reads `awaitsIo`. The carrier does the reverse. */
  void wake() {
    awake = true;
    var io = pool.io();
    if (awaitsIo && io != null) {
      io.wake();
      pool.wakeBalancer(); // the I/O may be waiting for a lock
    } else {
      LockSupport.unpark(this);
    }
  }
}
