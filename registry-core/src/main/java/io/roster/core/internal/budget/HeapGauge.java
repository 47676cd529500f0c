package io.roster.core.internal.budget;

import io.roster.core.internal.budget.LiveEstimate.Sample;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells how much of the heap is alive, with any collector. Only {@link #isFull} is thread-safe, and
 * a gauge that uses it must use nothing else.
 */
public final class HeapGauge {
  private static final double FULL = 0.75;
  private static final long INTERVAL_NANOS = 1_000_000;

  /** Loaded on first use, which most programs never reach. */
  private static final class Jvm {
    static final Pattern FULL_COLLECTOR = Pattern.compile("G1 Old Generation|.*MarkSweep.*");
    static final Pattern YOUNG_OR_PAUSES =
        Pattern.compile("(?i)Copy|.*(Young|Scavenge|Minor|Pauses).*");

    static final List<MemoryPoolMXBean> POOLS =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    static final List<GarbageCollectorMXBean> FULL_COLLECTORS =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(it -> FULL_COLLECTOR.matcher(it.getName()).matches())
            .toList();

    static final List<GarbageCollectorMXBean> CONCURRENT_COLLECTORS =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(it -> !FULL_COLLECTORS.contains(it))
            .filter(it -> !YOUNG_OR_PAUSES.matcher(it.getName()).matches())
            .toList();
  }

  private final LiveEstimate live = new LiveEstimate(Runtime.getRuntime().maxMemory());
  private final ReentrantLock reading = new ReentrantLock();
  private volatile long readNanos = System.nanoTime() - INTERVAL_NANOS;
  private volatile boolean isFull;

  /** Includes garbage. */
  static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** What the old generation can hold. With Serial and Parallel, that is not the whole heap. */
  public static long oldBytesMax() {
    return Jvm.POOLS.stream()
        .filter(HeapGauge::isOld)
        .mapToLong(pool -> pool.getUsage().getMax())
        .filter(max -> max > 0)
        .max()
        .orElse(Runtime.getRuntime().maxMemory());
  }

  /** The live bytes, or zero while collections have not shown them. Call it often. */
  public long liveBytes() {
    long fulls = count(Jvm.FULL_COLLECTORS);
    long cycles = count(Jvm.CONCURRENT_COLLECTORS);
    long lasting = 0;
    long collected = 0;
    for (MemoryPoolMXBean pool : Jvm.POOLS) {
      long left = used(pool.getCollectionUsage());
      collected += left;
      lasting += isOld(pool) ? used(pool.getUsage()) : left;
    }
    return live.after(new Sample(fulls, cycles, lasting, collected));
  }

  /** Waits for new collections, because memory has been released. */
  public void forget() {
    live.forget();
  }

  boolean isFull() {
    long now = System.nanoTime();
    if (now - readNanos >= INTERVAL_NANOS && reading.tryLock()) {
      try {
        readNanos = now;
        double max = FULL * Runtime.getRuntime().maxMemory();
        boolean mayBeFull = usedBytes() > max;
        if (!mayBeFull) {
          forget();
        }
        isFull = mayBeFull && liveBytes() > max;
      } finally {
        reading.unlock();
      }
    }
    return isFull;
  }

  private static long count(List<GarbageCollectorMXBean> collectors) {
    return collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
  }

  /** Only pools for old objects have a usage threshold. A single pool has new objects too. */
  private static boolean isOld(MemoryPoolMXBean pool) {
    return pool.isUsageThresholdSupported()
        && Jvm.POOLS.size() > 1
        && !pool.getName().contains("Young");
  }

  private static long used(@Nullable MemoryUsage usage) {
    return usage == null ? 0 : usage.getUsed();
  }
}
