package io.roster.testkit.drill.mistakes;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import java.time.Duration;

/**
 * A thread takes a lock, and then works for as long as its program runs. It never asks whether it
 * still has the lock, so it goes on after a split or a pause has given that to another.
 *
 * @see <a href="https://github.com/apache/curator/issues/727">the report for Curator</a>
 */
public final class UncheckedLock {
  private static final String LOCK = "importer";

  private UncheckedLock() {}

  @FunctionalInterface
  private interface Importer {
    void run(HeldLock lock) throws InterruptedException;
  }

  private static void compete(RosterNode node, Importer importer) throws InterruptedException {
    while (true) {
      if (node.locks().lock(LOCK, Duration.ofSeconds(5))
          instanceof LockResult.Acquired<HeldLock>(HeldLock lock)) {
        try (lock) {
          importer.run(lock);
        }
      }
      Work.pause();
    }
  }

  private static void importFile(HeldLock lock) throws InterruptedException {
    Work.perform("import with token " + lock.token());
    Work.pause();
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Work.inBackground(LOCK, () -> compete(node, Faulty::importFiles));
    }

    private static void importFiles(HeldLock lock) throws InterruptedException {
      while (true) {
        importFile(lock);
      }
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Work.inBackground(LOCK, () -> compete(node, Correct::importFiles));
    }

    private static void importFiles(HeldLock lock) throws InterruptedException {
      while (lock.isHeld()) {
        importFile(lock);
      }
    }
  }
}
