package io.roster.node.fleet.internal.host;

import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs the tasks and ticks of the shards on the part "workers". Messages to workers do not pass
 * through it. Thread-safe.
 */
public final class ShardLoop {

  public static final Duration TICK = Duration.ofMillis(50);
  private static final Duration BUSY_TICK = Duration.ofMillis(20);

  private final NodeId self;
  private final Part part;
  private final BooleanSupplier step;

  // Confined to the part.
  private boolean isTickDue;
  private Timers.Scheduled timer = () -> false;

  /** {@code step} does what is due, and returns whether the next tick should follow soon. */
  public ShardLoop(NodeId self, Part part, BooleanSupplier step) {
    this.self = self;
    this.part = part;
    this.step = step;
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

  /** After a crash of the part, the ticks continue and {@code task} runs. */
  public void onRestart(Runnable task) {
    part.onRestart(
        () -> {
          isTickDue = false;
          tickSoon();
          task.run();
        });
  }

  /** Runs a task on the part, and then lets the node act on it. */
  public void execute(Runnable task) {
    part.execute(
        () -> {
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
    timer = part.after(step.getAsBoolean() ? BUSY_TICK : TICK, this::tickSoon);
  }
}
