package io.roster.bench.growth;

import com.google.common.collect.Lists;
import com.google.common.math.Quantiles;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the Java threads of this JVM have used. That leaves out the compilers and the collector,
 * whose work depends on what ran before.
 */
record Spent(double cpuMillis, double allocatedBytes) {
  static final Spent NONE = new Spent(0, 0);

  private static final int PAUSES_MAX = 30;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** Misses the CPU time of a platform thread that ends before {@code work} does. */
  static Spent of(GrowthTrial.Step work) throws Exception {
    Map<Long, Long> before = cpuNanosOfOthers();
    long allocated = -THREADS.getTotalThreadAllocatedBytes();
    long nanos = -ownCpuNanos();
    work.run();
    nanos += ownCpuNanos();
    allocated += THREADS.getTotalThreadAllocatedBytes();
    for (var thread : cpuNanosOfOthers().entrySet()) {
      nanos += Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L));
    }
    return new Spent(nanos / 1e6, Math.max(0, allocated));
  }

  /** Lets earlier work end: waits for a pause in which the threads use under a tenth of a core. */
  static void awaitRest(Duration pause) throws Exception {
    for (int i = 0; i < PAUSES_MAX; i++) {
      if (of(() -> Thread.sleep(pause)).cpuMillis < pause.toMillis() / 10.0) {
        return;
      }
    }
  }

  /** The time of a virtual thread counts for its carrier. */
  private static long ownCpuNanos() {
    return Thread.currentThread().isVirtual() ? 0 : THREADS.getCurrentThreadCpuTime();
  }

  private static Map<Long, Long> cpuNanosOfOthers() {
    long[] ids = THREADS.getAllThreadIds();
    long[] nanos = THREADS.getThreadCpuTime(ids);
    var byThread = new HashMap<Long, Long>();
    for (int i = 0; i < ids.length; i++) {
      byThread.put(ids[i], nanos[i]);
    }
    byThread.remove(Thread.currentThread().threadId());
    return byThread;
  }

  Spent plus(Spent other) {
    return new Spent(cpuMillis + other.cpuMillis, allocatedBytes + other.allocatedBytes);
  }

  static Spent median(List<Spent> runs) {
    return new Spent(
        Quantiles.median().compute(Lists.transform(runs, Spent::cpuMillis)),
        Quantiles.median().compute(Lists.transform(runs, Spent::allocatedBytes)));
  }
}
