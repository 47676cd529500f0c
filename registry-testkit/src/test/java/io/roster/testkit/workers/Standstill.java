package io.roster.testkit.workers;

import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;

/**
 * The threads of a node that can stand still. Whatever is due meanwhile waits. Afterwards messages
 * come in their order and timers in theirs, mixed by chance.
 */
final class Standstill {

  private static final Duration STEP = Duration.ofNanos(20_000);

  private final Simulation simulation;
  private final RandomGenerator chance;
  private final Deque<Runnable> messages = new ArrayDeque<>();
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private boolean isStill;
  private boolean isOver;

  /** When it last went on. */
  private long awakeNanos;

  Standstill(Simulation simulation) {
    this.simulation = simulation;
    this.chance = simulation.fork();
    this.awakeNanos = simulation.nowNanos();
  }

  boolean isStill() {
    return isStill;
  }

  boolean isOver() {
    return isOver;
  }

  long awakeNanos() {
    return awakeNanos;
  }

  void stop() {
    isStill = true;
  }

  void goOn() {
    isStill = false;
    awakeNanos = simulation.nowNanos();
    catchUp();
  }

  /** Nothing runs any more. */
  void end() {
    isOver = true;
    messages.clear();
    timers.clear();
  }

  /** Handles what has arrived from elsewhere. */
  void run(Runnable message) {
    put(messages, message);
  }

  /** Does something later. */
  void after(Duration delay, Runnable timer) {
    simulation.after(delay, () -> put(timers, timer));
  }

  private void put(Deque<Runnable> queue, Runnable action) {
    if (isOver) {
      return;
    }
    if (isStill || !messages.isEmpty() || !timers.isEmpty()) {
      queue.add(action);
    } else {
      action.run();
    }
  }

  private void catchUp() {
    if (isStill || (messages.isEmpty() && timers.isEmpty())) {
      return;
    }
    boolean isTimer = messages.isEmpty() || (!timers.isEmpty() && chance.nextBoolean());
    (isTimer ? timers : messages).remove().run();
    simulation.after(STEP, this::catchUp);
  }
}
