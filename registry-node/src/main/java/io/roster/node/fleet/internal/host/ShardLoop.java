package io.roster.node.fleet.internal.host;

import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Runs the tasks and ticks of the shards on the part "workers". Messages to workers do not pass
 * through it. Thread-safe.
 */
public final class ShardLoop {

  public static final Duration TICK = Duration.ofMillis(50);
  private static final Duration BUSY_TICK = Duration.ofMillis(20);
  private static final Duration RESTING_TICK = Duration.ofMillis(500);

  /** What follows an input, such as the store's failover, shows only in later ticks. */
  private static final long ALERT_NANOS = Duration.ofSeconds(5).toNanos();

  private final NodeId self;
  private final Part part;

  // Confined to the part.
  private Runnable steps = () -> {};
  private boolean isTickDue;
  private boolean isBusy;
  private boolean isResting;
  private long activeNanos;
  private Timers.Scheduled timer = () -> false;

  public ShardLoop(NodeId self, Part part) {
    this.self = self;
    this.part = part;
  }

  public NodeId self() {
    return self;
  }

  public Part part() {
    return part;
  }

  public long nowNanos() {
    return part.nowNanos();
  }

  /** The wall clock. */
  public static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /** Precedes the first task. Each tick runs the {@code steps}, also after a crash of the part. */
  public void start(Runnable steps, Runnable afterCrash) {
    this.steps = steps;
    part.onRestart(
        () -> {
          isTickDue = false;
          tickSoon();
          afterCrash.run();
        });
  }

  /** Runs a task on the part, and then lets the node act on it. */
  public void execute(Runnable task) {
    part.execute(
        () -> {
          activeNanos = nowNanos();
          tickSoon();
          task.run();
        });
  }

  /**
   * Runs on the part. The tick follows the tasks that are queued, so that a burst of them shares
   * one.
   */
  public void tickSoon() {
    if (!isTickDue) {
      isTickDue = true;
      part.execute(this::tick);
    }
  }

  private void tick() {
    isTickDue = false;
    var _ = timer.cancel();
    isBusy = false;
    steps.run();
    timer = part.after(isBusy ? BUSY_TICK : isResting ? RESTING_TICK : TICK, this::tickSoon);
  }

  /** Lets a step bring the next tick forward. */
  public void hurryIf(boolean hasMoreWork) {
    isBusy |= hasMoreWork;
  }

  /**
   * Lets one step make the ticks rare while it has been idle for a while, and no task has come.
   * Returns whether they are.
   */
  public boolean restIf(boolean isIdle) {
    activeNanos = isIdle ? activeNanos : nowNanos();
    isResting = nowNanos() - activeNanos >= ALERT_NANOS;
    return isResting;
  }
}
