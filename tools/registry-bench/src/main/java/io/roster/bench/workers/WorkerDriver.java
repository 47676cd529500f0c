package io.roster.bench.workers;

import io.roster.bench.Harness;
import io.roster.bench.StoredCounter;
import io.roster.core.identity.ProcessName;
import io.roster.node.RosterNode;
import io.roster.node.fleet.WorkerView;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Starts workers and waits for them. */
final class WorkerDriver {

  private static final double NANOS_PER_SECOND = 1e9;

  /** Listing many workers takes tens of milliseconds. */
  private static final int POLL_MILLIS = 200;

  private WorkerDriver() {}

  /** Starts the workers and returns the seconds until all are running. */
  static double start(RosterNode node, Collection<ProcessName> names) throws InterruptedException {
    long begun = System.nanoTime();
    for (ProcessName name : names) {
      var _ = node.fleet().startAsync(name, StoredCounter.TYPE, "");
    }
    awaitEach(names, name -> node.names().whereis(name).isPresent());
    var wanted = Set.copyOf(names);
    return await(
        node,
        begun,
        workers ->
            workers.stream().filter(worker -> wanted.contains(worker.name())).count()
                == wanted.size());
  }

  static void stop(RosterNode node, Collection<ProcessName> names) throws InterruptedException {
    names.forEach(name -> node.fleet().stop(name));
    awaitEach(names, name -> node.names().whereis(name).isEmpty());
  }

  /** Polls one name at a time, which uses less CPU than {@link #await}. */
  static void awaitEach(Collection<ProcessName> names, Predicate<ProcessName> isDone)
      throws InterruptedException {
    long begun = System.nanoTime();
    for (ProcessName name : names) {
      awaitUntil(begun, () -> isDone.test(name));
    }
  }

  /** Polls a cheap condition. The time limit counts from {@code begun}. */
  static void awaitUntil(long begun, BooleanSupplier isDone) throws InterruptedException {
    while (!isDone.getAsBoolean()) {
      pause(begun, POLL_MILLIS / 10);
    }
  }

  /** Waits until all workers run and the condition holds. Returns the seconds since the start. */
  static double await(RosterNode node, long begun, Predicate<List<WorkerView>> condition)
      throws InterruptedException {
    while (true) {
      var workers = node.fleet().workers();
      if (workers.stream().allMatch(worker -> worker.pid().isPresent())
          && condition.test(workers)) {
        return (System.nanoTime() - begun) / NANOS_PER_SECOND;
      }
      pause(begun, POLL_MILLIS);
    }
  }

  private static void pause(long begun, long millis) throws InterruptedException {
    if (System.nanoTime() - begun > 5 * Harness.TIMEOUT.toNanos()) {
      throw new IllegalStateException("expected all workers to be done within five minutes");
    }
    Thread.sleep(millis);
  }
}
