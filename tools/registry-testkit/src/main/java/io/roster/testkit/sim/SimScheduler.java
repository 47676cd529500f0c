package io.roster.testkit.sim;

import io.roster.core.machine.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * The thread and clock of one simulated node. It can pause and crash; a restarted node gets a new
 * scheduler.
 *
 * <p>During a pause the clock advances, and tasks and expired timers wait. Afterwards the two
 * queues are interleaved at random, because a real node may see a timeout before or after the
 * reply.
 */
public final class SimScheduler implements Scheduler {
  /** The time that one task of the backlog takes, so that other nodes run meanwhile. */
  private static final Duration BACKLOG_STEP = Duration.ofNanos(20_000);

  private final Simulation simulation;
  private final RandomGenerator random;
  private final long clockOffsetNanos;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private boolean isPaused;
  private boolean isCrashed;

  /** A node whose clock equals the simulation's. */
  public SimScheduler(Simulation simulation) {
    this(simulation, 0);
  }

  /** A node with its own clock origin. This exposes code that compares times of different nodes. */
  public SimScheduler(Simulation simulation, long clockOffsetNanos) {
    this.simulation = simulation;
    this.random = simulation.fork();
    this.clockOffsetNanos = clockOffsetNanos;
  }

  @Override
  public long nowNanos() {
    return simulation.nowNanos() + clockOffsetNanos;
  }

  @Override
  public void execute(Runnable task) {
    simulation.after(Duration.ZERO, () -> runOrQueue(tasks, task));
  }

  /**
   * Like {@link #execute}, but runs the task at once unless the node is paused or has a backlog.
   */
  public void deliver(Runnable task) {
    runOrQueue(tasks, task);
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    var timer = new Timer(task);
    simulation.after(delay, () -> runOrQueue(timers, timer));
    return timer;
  }

  /** Stops the node until {@link #resume}, like SIGSTOP or a long garbage collection. */
  public void pause() {
    isPaused = true;
  }

  public void resume() {
    if (isPaused) {
      isPaused = false;
      simulation.after(Duration.ZERO, this::runBacklog);
    }
  }

  /** Drops all present and future tasks and timers. */
  public void crash() {
    isCrashed = true;
    tasks.clear();
    timers.clear();
  }

  public boolean isCrashed() {
    return isCrashed;
  }

  private void runOrQueue(Queue<Runnable> queue, Runnable task) {
    if (isCrashed) {
      return;
    }
    if (isPaused || hasBacklog()) {
      queue.add(task);
    } else {
      task.run();
    }
  }

  private boolean hasBacklog() {
    return !tasks.isEmpty() || !timers.isEmpty();
  }

  private void runBacklog() {
    if (!isPaused && hasBacklog()) {
      boolean isTimer = tasks.isEmpty() || (!timers.isEmpty() && random.nextBoolean());
      (isTimer ? timers : tasks).remove().run();
      simulation.after(BACKLOG_STEP, this::runBacklog);
    }
  }

  private static final class Timer implements Runnable, Scheduled {
    private final Runnable task;
    private boolean isPending = true;

    Timer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (cancel()) {
        task.run();
      }
    }

    @Override
    public boolean cancel() {
      boolean wasPending = isPending;
      isPending = false;
      return wasPending;
    }
  }
}
