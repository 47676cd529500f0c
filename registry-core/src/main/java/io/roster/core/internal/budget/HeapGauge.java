package io.roster.core.internal.budget;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/** Tells whether the heap is nearly full, apart from new objects. Thread-safe. */
final class HeapGauge {
  private static final double FULL = 0.75;
  private static final long INTERVAL_NANOS = 1_000_000;

  /** Loaded on first use, which most programs never reach. */
  private static final class Pools {
    static final List<MemoryPoolMXBean> HEAP =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
  }

  private volatile long readNanos = System.nanoTime() - INTERVAL_NANOS;
  private volatile boolean isFull;

  /** Includes garbage. */
  static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  boolean isFull() {
    long now = System.nanoTime();
    if (now - readNanos >= INTERVAL_NANOS) {
      readNanos = now;
      double max = FULL * Runtime.getRuntime().maxMemory();
      isFull = usedBytes() > max && Pools.HEAP.stream().mapToLong(HeapGauge::lasting).sum() > max;
    }
    return isFull;
  }

  /** Only pools for old objects have a usage threshold. A single pool has new objects too. */
  private static long lasting(MemoryPoolMXBean pool) {
    boolean isOld = pool.isUsageThresholdSupported() && Pools.HEAP.size() > 1;
    MemoryUsage usage = isOld ? pool.getUsage() : pool.getCollectionUsage();
    return usage == null ? 0 : usage.getUsed();
  }
}
