package io.roster.node.fleet.internal.host.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Finds the workers of this node whose code runs for long. A worker joins when it enters its code
 * and is dropped by the next round that finds it outside, so idle workers cost nothing and a
 * handler never reads the clock. Confined to the fleet's part, except for {@link #add}.
 */
public final class HandlerWatch {

  /** A caller with the default timeout has given up by then. */
  private static final Duration LONG = Duration.ofSeconds(5);

  private static final long ROUND_NANOS = Duration.ofMillis(250).toNanos();

  private record Run(long id, long sinceNanos, long reportAfterNanos) {}

  private static final Run NOT_SEEN = new Run(0, 0, 0);

  private final Queue<UserCodeRuns> added = new ConcurrentLinkedQueue<>();
  private Map<UserCodeRuns, Run> watched = new HashMap<>();
  private long lastRoundNanos;

  public HandlerWatch(long nowNanos) {
    lastRoundNanos = nowNanos;
  }

  void add(UserCodeRuns worker) {
    added.add(worker);
  }

  public void tick(long nowNanos) {
    if (nowNanos - lastRoundNanos < ROUND_NANOS) {
      return;
    }
    lastRoundNanos = nowNanos;
    Map<UserCodeRuns, Run> before = watched;
    watched = new HashMap<>();
    // Taken first, because a worker can add itself again after its check.
    var fresh = new ArrayList<UserCodeRuns>();
    for (UserCodeRuns worker = added.poll(); worker != null; worker = added.poll()) {
      fresh.add(worker);
    }
    before.forEach((worker, run) -> check(worker, run, nowNanos));
    fresh.forEach(worker -> check(worker, NOT_SEEN, nowNanos));
  }

  private void check(UserCodeRuns worker, Run known, long nowNanos) {
    long id = worker.currentRun();
    if (id == 0) {
      return;
    }
    Run run = id == known.id ? known : new Run(id, nowNanos, LONG.toNanos());
    long nanos = nowNanos - run.sinceNanos;
    boolean isDue = nanos >= run.reportAfterNanos;
    watched.put(worker, isDue ? new Run(id, run.sinceNanos, 2 * nanos) : run);
    worker.onRunning(id, Duration.ofNanos(nanos), isDue);
  }
}
