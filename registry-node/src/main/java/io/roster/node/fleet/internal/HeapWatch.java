package io.roster.node.fleet.internal;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;

/** Tells when the heap is tight, from what garbage collections have left. Not thread-safe. */
final class HeapWatch {

  /** Of the heap: what is certainly alive, what may include garbage, and the goal. */
  private static final double LIVE_MAX = 0.70;

  private static final double USED_MAX = 0.85;
  private static final double GOAL = 0.55;

  private static final double SHARE_MIN = 0.1;

  /** Passivated workers are garbage for a while. */
  private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();
  private final List<MemoryPoolMXBean> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .toList();
  private long collections;
  private long lastLive;
  private long reliefNanos = System.nanoTime() - PAUSE_NANOS;

  /** The share of the running workers that should be passivated now; usually zero. */
  double excess() {
    long count = collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
    if (count == collections || System.nanoTime() - reliefNanos < PAUSE_NANOS) {
      return 0;
    }
    collections = count;
    double live = 0;
    long lasting = 0;
    // Only pools for old objects have a usage threshold.
    for (MemoryPoolMXBean pool : pools) {
      MemoryUsage collected = pool.getCollectionUsage();
      if (pool.isUsageThresholdSupported() && collected != null) {
        lasting += pool.getUsage().getUsed();
        if (collected.getUsed() != lastLive && collected.getMax() > 0) {
          lastLive = collected.getUsed();
          live = (double) lastLive / collected.getMax();
        }
      }
    }
    double share = share(live, (double) lasting / Runtime.getRuntime().maxMemory());
    reliefNanos = share > 0 ? System.nanoTime() : reliefNanos;
    return share;
  }

  /** {@code live} is zero unless the old objects have just been collected. */
  static double share(double live, double used) {
    if (live > LIVE_MAX) {
      return (live - GOAL) / live;
    }
    return used > USED_MAX ? SHARE_MIN : 0;
  }
}
