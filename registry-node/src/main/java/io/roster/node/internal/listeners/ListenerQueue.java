package io.roster.node.internal.listeners;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.process.FailureLog;
import io.roster.core.process.ProcessSystem;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls listeners in order, on a virtual thread that exists while calls wait. It drops nothing, so
 * only the heap limits it. Thread-safe.
 */
public final class ListenerQueue implements Executor {

  private static final Logger LOG = LoggerFactory.getLogger(ListenerQueue.class);

  /** A backlog is reported at this size, and whenever it has doubled. */
  private static final int LARGE_BACKLOG = 10_000;

  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("roster-listener").inheritInheritableThreadLocals(false).factory();

  private record Running(Map<Thread, Long> calls) {}

  private final ProcessSystem system;
  private final String description;
  private final Map<Thread, Long> running;

  // Guarded by this.
  private Queue<Runnable> calls = new ArrayDeque<>(0);
  private long reportAt = LARGE_BACKLOG;
  private @Nullable Thread thread;

  public ListenerQueue(ProcessSystem system, String description) {
    this.system = system;
    this.description = description;
    running = running(system);
  }

  /** The threads that call a node's listeners now, and how many calls each has completed. */
  public static Map<Thread, Long> running(ProcessSystem system) {
    return system.extension(Running.class, () -> new Running(new ConcurrentHashMap<>())).calls;
  }

  @Override
  public synchronized void execute(Runnable call) {
    calls.add(call);
    if (calls.size() >= reportAt) {
      reportAt *= 2;
      LOG.warn(
          "{}: a backlog of {} events waits for a slow {}",
          system.node(),
          calls.size(),
          description);
    }
    if (thread == null) {
      thread = THREADS.newThread(() -> system.guarded(description, this::drain));
      running.put(thread, 0L);
      thread.start();
    }
  }

  /** Waits for the earlier calls, unless one of them is the caller. */
  public void flush(Duration timeout) {
    var done = new CountDownLatch(1);
    synchronized (this) {
      if (Thread.currentThread().equals(thread)) {
        return;
      }
      execute(done::countDown);
    }
    var _ = Uninterruptibles.awaitUninterruptibly(done, timeout);
  }

  private void drain() {
    for (Runnable call = poll(); call != null; call = poll()) {
      try {
        call.run();
      } catch (Throwable thrown) {
        FailureLog.of(system)
            .warn(
                LOG, description, "%s: a %s failed".formatted(system.node(), description), thrown);
      }
      var _ = Thread.interrupted(); // must not reach the next call
      running.merge(Thread.currentThread(), 1L, Long::sum);
    }
    running.remove(Thread.currentThread());
  }

  private synchronized @Nullable Runnable poll() {
    Runnable call = calls.poll();
    if (call == null) {
      thread = null;
      reportAt = LARGE_BACKLOG;
      calls = new ArrayDeque<>(0); // frees the space of a backlog
    }
    return call;
  }
}
