package io.roster.node.hazelcast.internal.faults;

import com.hazelcast.internal.cluster.impl.ClusterHeartbeatManager;
import com.hazelcast.internal.util.Clock;
import com.hazelcast.spi.impl.operationservice.impl.Invocation;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import java.util.Optional;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps steps of the time of day out of Hazelcast's cluster time. Thread-safe.
 *
 * <p>Heartbeats and operations expire by the cluster time, which is a member's time of day plus an
 * offset. This class takes each step out of that offset before Hazelcast reads it: before a packet
 * is handled, a batch is sent, and a round of heartbeats. The clock that Hazelcast has for the
 * whole JVM stays as it is, and nothing that users see comes from the cluster time.
 */
public final class ClusterTime {

  private static final Logger LOG = Loggers.of(ClusterTime.class);

  private final LongSupplier timeOfDay;
  private volatile @Nullable ClockSteps steps;

  public ClusterTime() {
    this(Clock::currentTimeMillis);
  }

  ClusterTime(LongSupplier timeOfDay) {
    this.timeOfDay = timeOfDay;
  }

  /** Applies to this member from now on. */
  public void steady(HazelcastInternals member) {
    var node = member.node();
    var cluster = node.getClusterService();
    var clock = cluster.getClusterClock();
    steps =
        new ClockSteps(
            Ticker.SYSTEM,
            timeOfDay,
            millis -> {
              clock.setMasterTime(clock.getClusterTime() - millis);
              LOG.info("name store: the time of day has stepped by {} ms", millis);
            });
    long period = cluster.getClusterHeartbeatManager().getHeartbeatIntervalMillis();
    Runnable beforeHeartbeats =
        () -> {
          check();
          if (Math.abs(clock.getClusterTime() - Clock.currentTimeMillis()) > period / 2) {
            timeRepliesLocally(member);
          }
        };
    heartbeats(member).ifPresent(task -> precede(member, task, period, beforeHeartbeats));
  }

  private static Optional<Delayed> heartbeats(HazelcastInternals member) {
    return member.scheduler().getQueue().stream()
        .filter(task -> task.toString().contains(ClusterHeartbeatManager.class.getName()))
        .map(Delayed.class::cast)
        .findFirst();
  }

  /** The scheduler has one thread and fixed rates, so the two tasks stay in their first order. */
  private static void precede(
      HazelcastInternals member, Delayed task, long periodMillis, Runnable action) {
    while (true) {
      long delay = task.getDelay(TimeUnit.MILLISECONDS) - 1;
      var own =
          member
              .scheduler()
              .scheduleAtFixedRate(action, delay, periodMillis, TimeUnit.MILLISECONDS);
      if (delay > 0 && own.compareTo(task) < 0) {
        return;
      }
      own.cancel(false); // this thread was too late
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** Costs one reading of each clock. */
  public void check() {
    var current = steps;
    if (current != null) {
      current.check();
    }
  }

  /**
   * Until an operation has shown a sign of life, Hazelcast compares its start in cluster time with
   * the time of day. So it would wait for a lost reply as much longer as the two differ.
   */
  private static void timeRepliesLocally(HazelcastInternals member) {
    try {
      var signOfLife = Invocation.class.getDeclaredField("lastHeartbeatMillis");
      signOfLife.setAccessible(true);
      var operations = member.node().getNodeEngine().getOperationService();
      for (Invocation<?> invocation : operations.getInvocationRegistry()) {
        long last = signOfLife.getLong(invocation);
        long now = Clock.currentTimeMillis();
        if (last == 0 || last > now) {
          signOfLife.setLong(invocation, now);
        }
      }
    } catch (ReflectiveOperationException _) {
      // Another version of Hazelcast may lack the field. The node warns of that version.
    }
  }
}
