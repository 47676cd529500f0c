package io.roster.core.internal.scheduler;

import static java.lang.invoke.ConstantBootstraps.fieldVarHandle;
import static java.lang.invoke.MethodHandles.lookup;
import static java.util.Objects.requireNonNull;

import java.lang.invoke.VarHandle;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Virtual threads that take work from one FIFO queue. Work may block. Thread-safe. */
final class VirtualThreadPool implements AutoCloseable {

  /*
   * Blocked threads cannot be detected, so the pool keeps an invariant: while the queue is not
   * empty, some thread has been woken and has not polled it yet (`waking`). A thread that adds
   * work, or leaves work in the queue, wakes another unless the flag is set. The woken thread
   * clears the flag before it polls. A spinning thread counts as woken. A JDK carrier prefers its
   * local queue, so threads that keep waking each other can starve the rest. New threads go to the
   * JDK's shared queue; runBehindOthers uses this to let the local queue drain. Idle threads are
   * kept in several stacks to reduce contention. Each push allocates a node, which prevents the
   * ABA problem.
   *
   * Threads are reused because creating one often costs more than the work. A watchdog for a
   * stalled queue would add its interval as latency, and the JDK has no public API for a queue per
   * carrier. Every waiting plain process retains the pool's stack frames, so they must stay small.
   */

  /** The maximum number of idle threads per stack. */
  private static final int IDLE_MAX = 128;

  /** The distance between two heads, to prevent false sharing. */
  private static final int PADDING = 32;

  private static final int CLOCK_CHECK_INTERVAL = 32;

  /** How long a thread runs before it yields, in units of {@link #now}. */
  private static final int STREAK_MAX = 2;

  private static final VarHandle WAKING =
      fieldVarHandle(lookup(), "waking", VarHandle.class, VirtualThreadPool.class, boolean.class);

  private final ThreadFactory factory;
  private final Queue<Schedulable> queue = new ConcurrentLinkedQueue<>();

  private final AdaptiveSpin spin = new AdaptiveSpin();

  private final int stacks;
  private final AtomicReferenceArray<@Nullable Node> heads;

  private volatile boolean waking;

  private volatile boolean closed;

  private record Node(QueueThread thread, @Nullable Node below, int depth) {}

  VirtualThreadPool(ThreadFactory factory) {
    this.factory = factory;
    stacks = Integer.highestOneBit(Runtime.getRuntime().availableProcessors());
    heads = new AtomicReferenceArray<>(stacks * PADDING);
  }

  void run(Schedulable work) {
    queue.add(work);
    ensureWaking();
  }

  /** Like {@link #run}, but threads that already wait for a carrier go first. */
  void runBehindOthers(Schedulable work) {
    factory.newThread(new QueueThread(work)).start();
  }

  boolean isIdle() {
    return queue.isEmpty();
  }

  private void ensureWaking() {
    if (!waking && WAKING.compareAndSet(this, false, true)) {
      QueueThread thread = popIdle();
      if (thread == null) {
        factory.newThread(new QueueThread(null)).start();
      } else {
        thread.wake();
      }
    }
  }

  private @Nullable QueueThread popIdle() {
    int first = stack();
    for (int i = 0; i < stacks; i++) {
      int at = (first + i) % stacks * PADDING;
      for (Node head = heads.get(at); head != null; head = heads.get(at)) {
        if (heads.compareAndSet(at, head, head.below)) {
          return head.thread;
        }
      }
    }
    return null;
  }

  /** Adds an idle thread. Returns false if the stack is full or the pool is closed. */
  private boolean pushIdle(QueueThread thread) {
    int at = stack() * PADDING;
    while (!closed) {
      Node head = heads.get(at);
      int depth = head == null ? 1 : head.depth + 1;
      if (depth > IDLE_MAX) {
        return false;
      }
      if (heads.compareAndSet(at, head, new Node(thread, head, depth))) {
        if (closed) {
          stopIdle();
        }
        return true;
      }
    }
    return false;
  }

  private int stack() {
    return (int) Thread.currentThread().threadId() & (stacks - 1);
  }

  private void stopIdle() {
    for (QueueThread thread = popIdle(); thread != null; thread = popIdle()) {
      thread.wake();
    }
  }

  /** Stops idle threads now and busy threads when the queue is empty. */
  @Override
  public void close() {
    closed = true;
    stopIdle();
  }

  /** The time in units of about one millisecond. */
  private static int now() {
    return (int) (System.nanoTime() >> 20);
  }

  private final class QueueThread extends PooledThread {

    private @Nullable Schedulable work;

    // Small types, because every waiting plain process retains this object.
    private byte streak;
    private int streakBegan = now();

    private QueueThread(@Nullable Schedulable first) {
      work = first;
    }

    /** Keep the stack shallow: every waiting plain process retains these frames. */
    @Override
    void serve() {
      if (work == null) {
        waking = false;
        work = next();
      }
      while (work != null) {
        beginWork();
        takeWork().run(this);
        if (++streak % CLOCK_CHECK_INTERVAL == 0 && now() - streakBegan >= STREAK_MAX) {
          yieldCarrier();
        }
        work = next();
      }
    }

    /** Clears the field so that an idle thread does not retain its last work. */
    private Schedulable takeWork() {
      Schedulable next = requireNonNull(work);
      work = null;
      return next;
    }

    /** Waits for work. Returns null if the thread should stop. */
    private @Nullable Schedulable next() {
      Schedulable next = queue.poll();
      if (next == null) {
        next = spinForWork();
      }
      while (next == null) {
        if (!await()) {
          return null;
        }
        next = queue.poll();
      }
      if (!queue.isEmpty()) {
        ensureWaking();
      }
      // Clear an interrupt that was meant for the previous work.
      Thread.interrupted();
      return next;
    }

    private @Nullable Schedulable spinForWork() {
      if (Dispatcher.ON_CARRIERS
          || hasWoken()
          || waking
          || !WAKING.compareAndSet(VirtualThreadPool.this, false, true)) {
        return null;
      }
      var unused = spin.await(queue::peek, 1);
      waking = false;
      return queue.poll();
    }

    @SuppressWarnings("ThreadPriorityCheck") // only fairness depends on it
    private void yieldCarrier() {
      if (Dispatcher.ON_CARRIERS) {
        Thread.yield();
      } else {
        prepareToPark();
        factory.newThread(this::wake).start();
        awaitWake();
      }
      streakBegan = now();
    }

    /** Parks until woken. Returns false if the thread should stop. */
    private boolean await() {
      prepareToPark();
      if (!pushIdle(this)) {
        return false;
      }
      awaitWake();
      streakBegan = now();
      waking = false;
      return true;
    }
  }
}
