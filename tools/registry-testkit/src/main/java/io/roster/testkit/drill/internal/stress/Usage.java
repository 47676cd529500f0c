package io.roster.testkit.drill.internal.stress;

import com.google.gson.Gson;
import com.sun.management.UnixOperatingSystemMXBean;
import io.roster.testkit.internal.UsedHeap;
import java.lang.management.ManagementFactory;

/**
 * What a JVM holds. Record components are JSON keys.
 *
 * @param heapBytes after a full collection
 * @param threads platform threads; virtual ones are part of the heap
 */
public record Usage(long heapBytes, long threads, long descriptors) {
  static Usage ofThisJvm() {
    return new Usage(
        UsedHeap.afterGc(),
        ManagementFactory.getThreadMXBean().getThreadCount(),
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getOpenFileDescriptorCount()
            : 0);
  }

  static Usage parse(String json) {
    return new Gson().fromJson(json, Usage.class);
  }

  Usage min(Usage other) {
    return new Usage(
        Math.min(heapBytes, other.heapBytes),
        Math.min(threads, other.threads),
        Math.min(descriptors, other.descriptors));
  }

  String toJson() {
    return new Gson().toJson(this);
  }
}
