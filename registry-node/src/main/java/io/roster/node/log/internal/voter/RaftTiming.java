package io.roster.node.log.internal.voter;

import io.microraft.RaftConfig;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.machine.Scheduler;
import io.roster.core.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** MicroRaft's clock and timers. Its heartbeats count whole seconds, so its time is scaled. */
final class RaftTiming implements RaftNodeExecutor, InstantSource {
  private static final int SCALE = 10;
  static final int TIMEOUT_SECONDS = 5;

  /** Longer timeouts let disks commit whose syncs take up to a second. */
  private static final int STRETCH = 3;

  /** Half of a voter's tick, so that a heartbeat takes the tick that is nearest to its time. */
  private static final long EARLY_NANOS = LogVoter.TICK.toNanos() / 2;

  private final Scheduler scheduler;
  private final Ticker clock;
  private final Executor turn;

  /** Starts well after zero, which the library takes as the time of its last heartbeat. */
  private Instant now = Instant.ofEpochSecond(3600);

  private long readNanos;
  private long tripNanos;
  private int stretch = 1;
  private int candidacies;

  /** The library's periodic task, which sends heartbeats and checks for those of the leader. */
  private Optional<Runnable> heartbeat = Optional.empty();

  private long heartbeatNanos;

  /** Deferred tasks run through {@code turn}. */
  RaftTiming(Scheduler scheduler, Executor turn) {
    this.scheduler = scheduler;
    this.turn = turn;
    clock = PauseDetector.awakeClock(scheduler);
  }

  /**
   * Unscaled: heartbeats every 100 ms, an election after 500 ms, and retries after 100 to 200 ms.
   */
  static RaftConfig.RaftConfigBuilder config() {
    return RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(TIMEOUT_SECONDS)
        .setLeaderElectionTimeoutMillis(1000)
        .setRaftNodeReportPublishPeriodSecs(3600);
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

  /** Ends a follower's wait for its leader. */
  void skipTimeout() {
    now = now.plusSeconds(TIMEOUT_SECONDS);
  }

  void expectSlowDisks(boolean areSlow) {
    stretch = areSlow ? STRETCH : 1;
  }

  /** A trip beyond the leader's timeout comes from a pause, and not from distance. */
  void expectRoundTrip(long nanos) {
    tripNanos = nanos < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS) / SCALE ? nanos : 0;
  }

  /** Heartbeats have no timer of their own, which would wake an idle voter once more. */
  Optional<Runnable> takeDueHeartbeat() {
    Optional<Runnable> due =
        heartbeat.filter(_ -> scheduler.nowNanos() >= heartbeatNanos - EARLY_NANOS);
    due.ifPresent(_ -> heartbeat = Optional.empty());
    return due;
  }

  void leaderKnown() {
    candidacies = 0;
  }

  @Override
  public Instant instant() {
    long nanos = clock.nowNanos();
    now = now.plusNanos((nanos - readNanos) * SCALE / stretch);
    readNanos = nanos;
    return now;
  }

  /** Only the host's own calls lead here, and they are on the right thread. */
  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void submit(Runnable task) {
    scheduler.execute(() -> turn.execute(task));
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    long nanos = unit.toNanos(delay) / SCALE;
    if (task instanceof HeartbeatTask) {
      heartbeat = Optional.of(task);
      heartbeatNanos = scheduler.nowNanos() + nanos;
      return;
    }
    if (task instanceof LeaderElectionTimeoutTask) {
      // A vote takes a round trip and two syncs. With a fixed timeout, slow disks elect nobody.
      nanos = tripNanos + nanos * (stretch << Math.min(candidacies++, 3));
    }
    scheduler.after(Duration.ofNanos(nanos), () -> turn.execute(task));
  }
}
