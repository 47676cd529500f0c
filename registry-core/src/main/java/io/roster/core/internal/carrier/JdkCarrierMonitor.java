package io.roster.core.internal.carrier;

import io.roster.core.internal.carrier.ScalingRule.Check;
import io.roster.core.internal.jdk.Jdk;
import io.roster.core.time.SystemTimers;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds carriers to the JDK's scheduler when CPU-bound or blocked handlers occupy all of them; see
 * {@link ScalingRule}. All process systems of a JVM share one monitor. Thread-safe.
 *
 * <p>An idle monitor checks every 250 ms, so the first delay can reach 0.3 s. Waking it whenever a
 * thread starts would slow every start. It may override a parallelism that the application has set.
 *
 * @see <a href="https://www.erlang.org/doc/system/system_limits">Erlang's schedulers, which preempt
 *     instead</a>
 */
final class JdkCarrierMonitor {

  private static final @Nullable JdkCarrierMonitor OF_JVM =
      Jdk.CURRENT.scheduler().map(JdkCarrierMonitor::new).orElse(null);

  /** After this many checks with a free carrier, the monitor slows to {@link #IDLE_INTERVAL}. */
  static final int IDLE_CHECKS = 40;

  static final Duration IDLE_INTERVAL = Duration.ofMillis(250);

  private final Jdk.Scheduler scheduler;
  private final JdkCarriers carriers;
  private final Ticker ticker;
  private final Supplier<Timers> timers;
  private int holds;
  private @Nullable CheckLoop loop;

  private JdkCarrierMonitor(Jdk.Scheduler scheduler) {
    this(scheduler, JdkCarriers.ofJvm(), Ticker.SYSTEM, JdkCarrierMonitor::sharedTimers);
  }

  JdkCarrierMonitor(
      Jdk.Scheduler scheduler, JdkCarriers carriers, Ticker ticker, Supplier<Timers> timers) {
    this.scheduler = scheduler;
    this.carriers = carriers;
    this.ticker = ticker;
    this.timers = timers;
  }

  /** The timers may outlive the first process system, so they must not get its class loader. */
  @SuppressWarnings("try") // the scope only needs closing
  private static Timers sharedTimers() {
    try (var scope = new ContextLoader(ClassLoader.getSystemClassLoader()).enter()) {
      return new SystemTimers("carriers@jvm");
    }
  }

  /** Does nothing if the JDK's scheduler cannot be resized. */
  static CarrierHold acquireForJvm() {
    return OF_JVM == null ? new CarrierHold(() -> {}) : OF_JVM.acquire();
  }

  /** Runs the monitor until all holds are closed. */
  synchronized CarrierHold acquire() {
    holds++;
    if (loop == null) {
      loop = new CheckLoop(timers.get());
      loop.scheduleNext();
    }
    return new CarrierHold(this::release);
  }

  private synchronized void release() {
    holds--;
    if (holds == 0 && loop != null) {
      loop.end();
      loop = null;
    }
  }

  private final class CheckLoop {

    private final Timers timers;
    private final int first = scheduler.parallelism();
    private final BlockedCarriers blocked = new BlockedCarriers();
    private ScalingRule rule = ScalingRule.of(first);
    private int idleChecks;
    private long lastCheckNanos = ticker.nowNanos();
    private volatile boolean probed = true;
    private boolean ended;

    private CheckLoop(Timers timers) {
      this.timers = timers;
    }

    private void scheduleNext() {
      Duration delay = idleChecks < IDLE_CHECKS ? ScalingRule.CHECK_INTERVAL : IDLE_INTERVAL;
      var unused = timers.after(delay, this::check);
    }

    private synchronized void check() {
      if (ended) {
        return;
      }
      try {
        compare();
      } finally {
        scheduleNext();
      }
    }

    private void compare() {
      long now = ticker.nowNanos();
      Check seen = Check.of(now - lastCheckNanos, probed);
      lastCheckNanos = now;
      int found = scheduler.parallelism();
      boolean isCalm = seen != Check.WAITING && rule.isAtMinimum();
      rule = rule.after(seen, found, isCalm ? 0 : blocked.count(carriers.threads(), now));
      if (rule.current() != found) {
        scheduler.setParallelism(rule.current());
      }
      boolean hasFreeCarrier = scheduler.hasFreeCarrier();
      boolean isIdle = probed && hasFreeCarrier && rule.isAtMinimum();
      idleChecks = isIdle ? Math.min(idleChecks + 1, IDLE_CHECKS) : 0;
      if (!probed) {
        carriers.grow();
      } else if (!hasFreeCarrier) {
        probed = false;
        carriers.start(() -> probed = true);
      }
    }

    /** Restores the initial number of carriers, unless other code has changed it. */
    private synchronized void end() {
      ended = true;
      if (timers instanceof SystemTimers own) {
        own.close();
      }
      if (rule.current() > first && scheduler.parallelism() == rule.current()) {
        scheduler.setParallelism(first);
      }
    }
  }
}
