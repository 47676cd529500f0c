package io.roster.bench.workers;

import io.roster.bench.Stage;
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
final class Workers {

  private static final double NANOS_PER_SECOND = 1e9;

  /** Looking costs tens of milliseconds if there are many. */
  private static final int LOOK_MILLIS = 200;

  private Workers() {}

  /** Starts a worker under each name and returns how many seconds pass until all run. */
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

  /** Stops all workers and waits until they have ended. */
  static void stop(RosterNode node, Collection<ProcessName> names) throws InterruptedException {
    names.forEach(name -> node.fleet().stop(name));
    awaitEach(names, name -> node.names().whereis(name).isEmpty());
  }

  /** Waits for one name after the other, which takes less processor time than {@link #await}. */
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
      pause(begun, LOOK_MILLIS / 10);
    }
  }

  /**
   * Waits until every worker runs, and all of them are as {@code isRight} wants it.
   *
   * @return the seconds since {@code begun}
   */
  static double await(RosterNode node, long begun, Predicate<List<WorkerView>> isRight)
      throws InterruptedException {
    while (true) {
      var workers = node.fleet().workers();
      if (workers.stream().allMatch(worker -> worker.pid().isPresent()) && isRight.test(workers)) {
        return (System.nanoTime() - begun) / NANOS_PER_SECOND;
      }
      pause(begun, LOOK_MILLIS);
    }
  }

  private static void pause(long begun, long millis) throws InterruptedException {
    if (System.nanoTime() - begun > 5 * Stage.PATIENCE.toNanos()) {
      throw new IllegalStateException("expected all workers to be done within five minutes");
    }
    Thread.sleep(millis);
  }
}
