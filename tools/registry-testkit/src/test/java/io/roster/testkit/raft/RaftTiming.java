package io.roster.testkit.raft;

import io.microraft.RaftConfig;
import io.microraft.exception.RaftNodeFatalException;
import io.microraft.executor.RaftNodeExecutor;
import io.roster.core.machine.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Runs MicroRaft on a {@link Scheduler}. Its heartbeats count whole seconds, so its time is scaled.
 */
record RaftTiming(Scheduler scheduler) implements RaftNodeExecutor, InstantSource {
  private static final int SCALE = 10;

  /**
   * Unscaled: heartbeats every 100 ms, an election after 500 ms, and retries after 100 to 200 ms.
   */
  static RaftConfig.RaftConfigBuilder config() {
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(5)
        .setLeaderElectionTimeoutMillis(1000);
  }

  /** The library draws up to 100 ms of jitter for an election. Scaling must not shrink that. */
  static Random jitter(RandomGenerator source) {
    return new Random(0) {
      @Override
      public int nextInt(int bound) {
        return source.nextInt(bound * SCALE);
      }
    };
  }

  /** Starts well after zero, which the library takes as the time of its last heartbeat. */
  @Override
  public Instant instant() {
    return Instant.ofEpochSecond(3600, scheduler.nowNanos() * SCALE);
  }

  @Override
  public void execute(Runnable task) {
    scheduler.execute(() -> run(task));
  }

  @Override
  public void submit(Runnable task) {
    execute(task);
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    scheduler.after(Duration.ofNanos(unit.toNanos(delay) / SCALE), () -> run(task));
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RaftNodeFatalException _) {
      // The library has logged it and stopped the voter.
    }
  }
}
