package io.roster.node.admin.picture;

import com.sun.management.OperatingSystemMXBean;
import io.roster.node.admin.picture.AdminFrame.Resources;
import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.common.internal.meters.NodeMeters;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** Takes what this node has measured since the last sample. Not thread-safe. */
final class UsageSampler {

  private final NodeMeters meters;
  private long lastNanos = System.nanoTime();
  private long lastCpuNanos = cpuNanos();

  UsageSampler(NodeMeters meters) {
    this.meters = meters;
  }

  Usage sample(
      long slot, BudgetStatus budget, Optional<String> downChildren, Optional<String> zombies) {
    return new Usage(
        slot,
        resources(),
        meters.storeWrites.drain(),
        meters.storeReads.drain(),
        meters.endSlot(),
        budget,
        downChildren,
        zombies);
  }

  private Resources resources() {
    Runtime jvm = Runtime.getRuntime();
    int cores = jvm.availableProcessors();
    long nanos = System.nanoTime();
    long cpuNanos = cpuNanos();
    long percent = Math.round(100.0 * (cpuNanos - lastCpuNanos) / (nanos - lastNanos) / cores);
    lastNanos = nanos;
    lastCpuNanos = cpuNanos;
    long heapBytes = Math.max(0, jvm.totalMemory() - jvm.freeMemory());
    return new Resources(heapBytes, jvm.maxMemory(), Math.clamp(percent, 0, 100), cores);
  }

  private static long cpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }
}
