package io.roster.testkit.drill.mistakes;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.Locks;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/**
 * The code under a lock only hands its job to an executor. The lock is free again before the job
 * has run, so several nodes run it at once, even without a fault.
 *
 * @see <a href="https://github.com/lukas-krecan/ShedLock/issues/5">the report for ShedLock</a>
 * @see <a href="https://github.com/apache/curator/issues/572">the report for Curator</a>
 */
public final class WorkOutsideLock {
  private static final String LOCK = "sales-report";
  private static final int CHAPTERS = 5;

  private WorkOutsideLock() {}

  private static void repeatUnderLock(RosterNode node, Locks.Action<Boolean, Exception> action)
      throws Exception {
    while (true) {
      // A node that does not get the lock skips its turn.
      node.locks().withLock(LOCK, Duration.ofSeconds(5), action);
      Work.pause(Duration.ofSeconds(2));
    }
  }

  /** Returns the number of chapters that it has written. */
  private static int writeReport(long token, BooleanSupplier mayGoOn) throws InterruptedException {
    int written = 0;
    while (written < CHAPTERS && mayGoOn.getAsBoolean()) {
      written++;
      Work.perform("chapter " + written + " with token " + token);
      Work.pause();
    }
    return written;
  }

  public static final class Faulty implements NodeModule {
    private final ExecutorService executor = Executors.newSingleThreadExecutor();

    @Override
    public void start(RosterNode node) {
      Work.inBackground(LOCK, () -> repeatUnderLock(node, this::report));
    }

    private boolean report(HeldLock lock) {
      long token = lock.token();
      var _ = executor.submit(() -> writeReport(token, () -> true));
      return true;
    }
  }

  public static final class Correct implements NodeModule {
    private final ExecutorService executor = Executors.newSingleThreadExecutor();

    @Override
    public void start(RosterNode node) {
      Work.inBackground(LOCK, () -> repeatUnderLock(node, this::report));
    }

    private boolean report(HeldLock lock) throws InterruptedException, ExecutionException {
      return executor.submit(() -> writeReport(lock.token(), lock::isHeld)).get() == CHAPTERS;
    }
  }
}
