package io.roster.node.hazelcast.internal;

import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Lets only a few batches be in flight at once. Thread-safe.
 *
 * <p>A batch costs as much as about ten writes. When the processors are the limit, writes wait
 * anyway, and here they wait where they make the next batches larger. A turn that lasts long stops
 * counting, so a stalled partition hardly delays the others.
 */
final class Turns {

  static final Duration LONG = Duration.ofMillis(10);

  /** The right to have one batch in flight. */
  final class Turn {

    private final long sinceNanos = ticker.nowNanos();

    void end() {
      synchronized (Turns.this) {
        running.remove(this);
      }
      startNext();
    }
  }

  private final int countMax;
  private final Ticker ticker;

  /** Runs a task after {@link #LONG}. */
  private final Executor later;

  // Guarded by this.
  private final Queue<Consumer<Turn>> waiting = new ArrayDeque<>();
  private final Deque<Turn> running = new ArrayDeque<>();
  private boolean isTimerSet;

  Turns(int countMax, Ticker ticker, Executor later) {
    this.countMax = countMax;
    this.ticker = ticker;
    this.later = later;
  }

  /** Runs {@code task} now or later, on any thread, in the order of the calls. */
  void await(Consumer<Turn> task) {
    synchronized (this) {
      waiting.add(task);
    }
    startNext();
  }

  private void startNext() {
    while (true) {
      Consumer<Turn> task;
      Turn turn;
      synchronized (this) {
        if (waiting.isEmpty() || !hasRoom()) {
          return;
        }
        task = waiting.remove();
        turn = new Turn();
        running.add(turn);
      }
      task.accept(turn);
    }
  }

  private boolean hasRoom() {
    if (running.size() < countMax) {
      return true;
    }
    if (ticker.nowNanos() - running.getFirst().sinceNanos >= LONG.toNanos()) {
      running.removeFirst();
      return true;
    }
    if (!isTimerSet) {
      isTimerSet = true;
      later.execute(this::onTimer);
    }
    return false;
  }

  private void onTimer() {
    synchronized (this) {
      isTimerSet = false;
    }
    startNext();
  }
}
