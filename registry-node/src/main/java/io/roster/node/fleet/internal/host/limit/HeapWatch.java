package io.roster.node.fleet.internal.host.limit;

import io.roster.core.internal.budget.HeapGauge;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.process.ProcessSystem;
import io.roster.node.fleet.internal.activation.Activation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Passivates workers when the heap is tight. An estimate from the sizes of their states reacts at
 * once. What garbage collections leave shows later if that was too low. Confined to the fleet's
 * part, except for the methods that add, refuse or only read.
 *
 * <p>A <i>pinned</i> worker holds something that a passivation would end, such as a timer. It
 * stays, so the pinned workers have a limit of their own.
 */
public final class HeapWatch {

  private static final Logger LOG = Loggers.of(HeapWatch.class);

  /** Of the capacity: the most that may be alive, and the goal. */
  private static final double LIVE_MAX = 0.70;

  private static final double GOAL = 0.55;

  /** Of the heap: what the estimate may reach alone, with the memory store, and in any case. */
  private static final double ESTIMATE_MAX = 0.5;

  private static final double WITH_STORE_MAX = 0.6;
  private static final double ESTIMATE_MIN = 0.05;

  /** Of that limit. */
  private static final double ESTIMATE_GOAL = 0.8;

  /** Of that limit: when no further worker is pinned, and when the pinned ones cannot grow. */
  private static final double NEW_PINS_MAX = 0.6;

  private static final double PINNED_MAX = 0.75;

  private static final Optional<String> PINS_REFUSED =
      Optional.of(
          "workers with timers, subscriptions, monitors, links, locks or further names fill the heap"
              + " of its node; use WorkerContext.schedule and WorkerType.withTopics, or add memory");

  private static final int WORKER_BYTES = 2_000;

  /** A state is in memory as bytes, and as objects that are usually larger. */
  private static final int STATE_FACTOR = 3;

  /** Passivated workers are garbage for a while. */
  private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  private final HeapGauge gauge = new HeapGauge();

  /** The old generation, which for some collectors is the whole heap. */
  private final double capacity = (double) HeapGauge.oldBytesMax();

  private final LongAdder estimate = new LongAdder();
  private final AtomicLong pinned = new AtomicLong();

  /** Whether the last collection has shown a tight heap that is mostly the pinned workers'. */
  private volatile boolean arePinsHeavy;

  private final LogLimit notices = LogLimit.everySeconds(10);
  private long estimatedNanos = System.nanoTime();
  private volatile long bytesMax = (long) (ESTIMATE_MAX * Runtime.getRuntime().maxMemory());
  private long reliefNanos = System.nanoTime() - PAUSE_NANOS;

  /** The estimated memory of a running worker. */
  public static long bytesOf(long rowBytes) {
    return WORKER_BYTES + STATE_FACTOR * rowBytes;
  }

  /** What the estimates of all running workers may reach. */
  public long bytesMax() {
    return bytesMax;
  }

  /** Whether passivation does not keep up. */
  public boolean isShort() {
    Runtime heap = Runtime.getRuntime();
    return estimate.sum() > bytesMax && heap.totalMemory() - heap.freeMemory() > bytesMax;
  }

  public void add(long bytes) {
    estimate.add(bytes);
  }

  /** Counts the part of the estimate that is pinned. */
  public void addPinned(long bytes) {
    if (bytes != 0) {
      pinned.addAndGet(bytes);
    }
  }

  public Optional<String> refuseNewPin() {
    return refusePins(NEW_PINS_MAX);
  }

  public Optional<String> refusePinnedGrowth() {
    return refusePins(PINNED_MAX);
  }

  private Optional<String> refusePins(double share) {
    return arePinsHeavy || pinned.get() > share * bytesMax ? PINS_REFUSED : Optional.empty();
  }

  /**
   * Passivates the least recently used workers with an id, if that is due. Those with many sends or
   * timers go first.
   */
  public void relieve(
      ProcessSystem system, Supplier<Stream<Activation>> activations, long storeBytes) {
    double estimated = estimatedExcess(storeBytes);
    double share = Math.max(estimated, excess());
    if (share == 0) {
      return;
    }
    long work = STATE_FACTOR * withIds(activations.get()).mapToLong(Activation::workBytes).sum();
    double excess = share * estimate.sum();
    boolean isMostlyWork = excess > 0 && work > excess;
    if (isMostlyWork) {
      // Their timers keep them in recent use, so the choice by age would never reach them.
      passivate(system, () -> activations.get().filter(it -> it.workBytes() > 0), excess / work);
    }
    // If the estimate was too low, any worker may be the cause.
    if (!isMostlyWork || share > estimated) {
      passivate(system, activations, share);
    }
  }

  private void passivate(
      ProcessSystem system, Supplier<Stream<Activation>> activations, double share) {
    long now = system.ticker().nowNanos();
    long[] ages =
        withIds(activations.get()).mapToLong(it -> now - it.usedNanos()).sorted().toArray();
    if (ages.length > 0) {
      int kept = (int) (ages.length * (1 - share));
      if (notices.allows()) {
        LOG.info(
            "{}: the heap is tight; passivating {} workers early",
            system.node().name(),
            ages.length - kept);
      }
      withIds(activations.get())
          .filter(it -> now - it.usedNanos() >= ages[kept])
          .forEach(Activation::evict);
    }
  }

  private static Stream<Activation> withIds(Stream<Activation> activations) {
    return activations.filter(activation -> !activation.isDeclared() && !activation.isPinned());
  }

  private double estimatedExcess(long storeBytes) {
    double heap = (double) Runtime.getRuntime().maxMemory();
    double used = estimate.sum() / heap;
    double limit = Math.clamp(WITH_STORE_MAX - storeBytes / heap, ESTIMATE_MIN, ESTIMATE_MAX);
    bytesMax = (long) (limit * heap);
    if (used <= limit || System.nanoTime() - estimatedNanos < PAUSE_NANOS / 10) {
      return 0;
    }
    estimatedNanos = System.nanoTime();
    return (used - ESTIMATE_GOAL * limit) / used;
  }

  /** The share of the running workers that should be passivated now; usually zero. */
  private double excess() {
    double live = gauge.liveBytes() / capacity;
    if (System.nanoTime() - reliefNanos < PAUSE_NANOS) {
      gauge.forget();
      return 0;
    }
    // Without a new reading, the heap in use shows that the last one is outdated.
    long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    boolean isTight = live == 0 ? arePinsHeavy && used > LIVE_MAX * capacity : live > LIVE_MAX;
    arePinsHeavy = isTight && 2 * pinned.get() > estimate.sum();
    if (live <= LIVE_MAX) {
      return 0;
    }
    gauge.forget();
    reliefNanos = System.nanoTime();
    return (live - GOAL) / live;
  }
}
