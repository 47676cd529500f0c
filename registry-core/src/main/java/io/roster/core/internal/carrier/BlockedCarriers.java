package io.roster.core.internal.carrier;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts carriers whose virtual thread waits without releasing them: in native code, or pinned, as
 * in a class initializer. Not thread-safe.
 */
final class BlockedCarriers {

  /**
   * A carrier outside native code counts after this long without CPU time. A shorter gap may only
   * mean that the machine is busy, and more carriers would make that worse.
   */
  private static final long PINNED_AFTER_NANOS = Duration.ofMillis(250).toNanos();

  private record Sample(long cpuNanos, long sinceNanos) {}

  private Map<Long, Sample> samples = Map.of();

  /** Counts only carriers that have used no CPU time since the previous call. */
  int count(List<? extends Thread> carriers, long nowNanos) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    var next = new HashMap<Long, Sample>();
    int blocked = 0;
    for (Thread carrier : carriers) {
      long id = carrier.threadId();
      long cpu = threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(id) : -1;
      Sample last = samples.get(id);
      if (last == null || last.cpuNanos != cpu) {
        next.put(id, new Sample(cpu, nowNanos));
      } else {
        next.put(id, last);
        boolean isLong = cpu >= 0 && nowNanos - last.sinceNanos >= PINNED_AFTER_NANOS;
        blocked += isBlocked(threads.getThreadInfo(id), isLong) ? 1 : 0;
      }
    }
    samples = next;
    return blocked;
  }

  /** The JVM reports a mounted virtual thread as the lock that its carrier waits for. */
  private static boolean isBlocked(@Nullable ThreadInfo carrier, boolean isLong) {
    if (carrier == null) {
      return false;
    }
    LockInfo lock = carrier.getLockInfo();
    return lock != null
        && lock.getClassName().equals("java.lang.VirtualThread")
        && (isLong || carrier.isInNative());
  }
}
