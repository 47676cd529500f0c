package io.roster.testkit.internal;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures this JVM's heap in bytes. */
public final class UsedHeap {
  private UsedHeap() {}

  /** One collection is enough if the JVM's options make it compact completely. */
  public static long afterGc() {
    System.gc();
    return afterLastGc();
  }

  /**
   * The heap in use when the last collection ended. The current usage would add the allocation
   * buffers that threads have taken since, which G1 counts in regions of a megabyte or more.
   */
  public static long afterLastGc() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
