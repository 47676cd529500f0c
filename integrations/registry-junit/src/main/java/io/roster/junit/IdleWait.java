package io.roster.junit;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.scheduler.Activity;
import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.ListenerQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits until no task, frame or message is left in the cluster. Not thread-safe. */
final class IdleWait {

  /*
   * Threads of the test may keep sending, so that the cluster is never idle. The wait therefore
   * counts rounds. A round ends when all work that was pending at its start has made progress, so
   * n rounds complete every chain of n messages, however slow the machine is.
   */

  /** After these rounds and this time, the work counts as steady traffic. */
  private static final int TRAFFIC_ROUNDS = 200;

  private static final long TRAFFIC_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int ROUNDS_UNDER_TRAFFIC = 10;

  /** A process that waits this long for a lock or a latch may be waiting for the test. */
  private static final long BLOCKED_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long POLL_NANOS = 50_000;

  /** A process, or the thread of listeners, that is handling its message number {@code handled}. */
  private record Work(Object actor, long handled) {}

  private record Since(long handled, long nanos) {}

  private record Snapshot(long progress, long tasks, boolean hasOtherWork, Set<Work> work) {
    boolean isIdle() {
      return !hasOtherWork && work.isEmpty();
    }
  }

  private final ClusterLoop loop;
  private final Supplier<List<ProcessSystem>> systems;
  private final Map<Object, Since> busySince = new HashMap<>();
  private boolean hasTraffic;

  IdleWait(ClusterLoop loop, Supplier<List<ProcessSystem>> systems) {
    this.loop = loop;
    this.systems = systems;
  }

  /** The first wait of an operation, which finds out whether there is steady traffic. */
  void awaitFirst() {
    hasTraffic = false;
    await();
  }

  boolean hasTraffic() {
    return hasTraffic;
  }

  void await() {
    long startNanos = System.nanoTime();
    for (int round = 0; !hasTraffic || round < ROUNDS_UNDER_TRAFFIC; round++) {
      Snapshot first = snapshot();
      if (first.isIdle() && first.equals(snapshot())) {
        return;
      }
      finishRound(first);
      hasTraffic |= round >= TRAFFIC_ROUNDS && System.nanoTime() - startNanos > TRAFFIC_NANOS;
    }
  }

  private void finishRound(Snapshot first) {
    long startNanos = System.nanoTime();
    loop.executeAndWait(() -> {});
    var pending = new HashSet<>(first.work);
    pending.retainAll(snapshot().work);
    while (!pending.isEmpty()) {
      if (System.nanoTime() - startNanos > ClusterLoop.TIMEOUT.toNanos()) {
        throw new AssertionError(
            "expected every process to handle its message within %d s, got: %s still running"
                .formatted(ClusterLoop.TIMEOUT.toSeconds(), describe(pending)));
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting for " + describe(pending));
      }
      LockSupport.parkNanos(POLL_NANOS);
      pending.retainAll(snapshot().work);
    }
  }

  private Snapshot snapshot() {
    long completed = loop.completed();
    long progress = 0;
    boolean isExiting = false;
    var work = new HashSet<Work>();
    for (ProcessSystem system : systems.get()) {
      Activity activity = ProcessRuntime.of(system).activity();
      progress = 31 * progress + activity.progress();
      isExiting |= activity.isExiting();
      for (Activity.Busy busy : activity.busy()) {
        addUnlessBlocked(work, new Work(busy.pid(), busy.handled()), busy.isParked());
      }
      ListenerQueue.running(system)
          .forEach(
              (thread, calls) ->
                  addUnlessBlocked(
                      work, new Work(thread, calls), thread.getState() != Thread.State.RUNNABLE));
    }
    long submitted = loop.submitted();
    return new Snapshot(progress, submitted, isExiting || completed != submitted, work);
  }

  private void addUnlessBlocked(Set<Work> work, Work busy, boolean isParked) {
    var now = new Since(busy.handled(), System.nanoTime());
    Since since =
        busySince.merge(busy.actor, now, (old, _) -> old.handled == now.handled ? old : now);
    if (!isParked || now.nanos - since.nanos <= BLOCKED_NANOS) {
      work.add(busy);
    }
  }

  private List<String> describe(Set<Work> pending) {
    var texts = new ArrayList<String>();
    for (Work work : pending) {
      if (work.actor instanceof Pid pid) {
        systems
            .get()
            .forEach(system -> system.info(pid).ifPresent(it -> texts.add(it.label() + " " + pid)));
      } else {
        texts.add("a listener");
      }
    }
    return texts;
  }
}
