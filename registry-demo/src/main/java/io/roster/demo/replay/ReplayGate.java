package io.roster.demo.replay;

import io.roster.demo.replay.Replay.Change;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Throttles posts and starts the two cluster changes. Thread-safe.
 *
 * <p>The changes start after one third and two thirds of the posts. The last third waits for the
 * first change to end, and the last post waits for the second.
 */
final class ReplayGate {

  private final Pace pace;
  private final int posts;
  private final Change[] changes;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changeEnded = lock.newCondition();

  /* All guarded by the lock. */
  private int released;
  private int changesBegun;
  private boolean changing;
  private long nextNanos;
  private volatile Optional<Throwable> failure = Optional.empty();

  ReplayGate(Pace pace, int posts, Change first, Change second) {
    this.pace = pace;
    this.posts = posts;
    this.changes = new Change[] {first, second};
    this.nextNanos = System.nanoTime();
  }

  /** Blocks until the next post may be sent. */
  void pass() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (changing && released >= mark()) {
        changeEnded.await();
      }
      if (!changing && changesBegun < changes.length && released >= mark()) {
        begin(changes[changesBegun]);
      }
      released++;
      long gapNanos = pace.gap(changing, mark() - released).toNanos();
      nextNanos = Math.max(System.nanoTime(), nextNanos + gapNanos);
      long dueNanos = nextNanos;
      /*
       * The end of the change ends this wait early.
       */
      for (long left = gapNanos; changing && left > 0; left = dueNanos - System.nanoTime()) {
        changeEnded.awaitNanos(left);
      }
      if (!changing) {
        nextNanos = System.nanoTime();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Waits for both changes. Starts them if the input was too short to trigger them. */
  void awaitChanges() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (changing || changesBegun < changes.length) {
        if (changing) {
          changeEnded.await();
        } else {
          begin(changes[changesBegun]);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  Optional<Throwable> failure() {
    return failure;
  }

  /*
   * The number of posts at which the next change starts or the replay ends.
   */
  private int mark() {
    return switch (changesBegun) {
      case 0 -> posts / 3;
      case 1 -> 2 * posts / 3;
      default -> posts - 1;
    };
  }

  private void begin(Change change) {
    changesBegun++;
    changing = true;
    Thread.ofPlatform().daemon().name("change-" + changesBegun).start(() -> run(change));
  }

  private void run(Change change) {
    Optional<Throwable> problem = Optional.empty();
    try {
      change.make();
    } catch (InterruptedException | RuntimeException e) {
      problem = Optional.of(e);
    }
    lock.lock();
    try {
      changing = false;
      if (failure.isEmpty()) {
        failure = problem;
      }
      changeEnded.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
