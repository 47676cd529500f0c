package io.roster.testkit.drill.mistakes;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A leader puts a periodic task on the application's scheduler, and waits for the end of its term.
 * Its own code returns in time, but nothing cancels the task.
 *
 * @see <a href="https://github.com/d2iq-archive/marathon/pull/1040">the fix in Marathon</a>
 */
public final class UncancelledSchedule {
  private static final String ELECTION = "reconciler";

  private UncancelledSchedule() {}

  private static Future<?> schedule(ScheduledExecutorService scheduler, long token) {
    return scheduler.scheduleWithFixedDelay(
        () -> Work.perform("reconciliation with token " + token),
        0,
        Work.STEP.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  private static void awaitEndOfTerm() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  public static final class Faulty implements NodeModule {
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);

    @Override
    public void start(RosterNode node) {
      node.elect(ELECTION, Map.of(), this::lead);
    }

    private void lead(long token) throws InterruptedException {
      var _ = schedule(scheduler, token);
      awaitEndOfTerm();
    }
  }

  public static final class Correct implements NodeModule {
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);

    @Override
    public void start(RosterNode node) {
      node.elect(ELECTION, Map.of(), this::lead);
    }

    private void lead(long token) throws InterruptedException {
      Future<?> task = schedule(scheduler, token);
      try {
        awaitEndOfTerm();
      } finally {
        task.cancel(false);
      }
    }
  }
}
