package io.roster.node.common.internal.meters;

import java.util.HashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;

/**
 * Collects values for the status page, without a lock or an allocation. Thread-safe.
 *
 * <p>The page cannot read a Micrometer timer instead. A timer's total is not updated together with
 * its buckets, so a value that is being recorded seems to lie above all of them.
 */
public final class DistributionRecorder {

  private final LongConsumer meter;
  private final AtomicLongArray counts = new AtomicLongArray(Distribution.BUCKETS);
  private final AtomicLong max = new AtomicLong();

  DistributionRecorder() {
    this(_ -> {});
  }

  /** Passes each value on to {@code meter}. */
  DistributionRecorder(LongConsumer meter) {
    this.meter = meter;
  }

  public void record(long value) {
    if (value > max.get()) {
      max.accumulateAndGet(value, Math::max);
    }
    counts.incrementAndGet(Distribution.bucketOf(value));
    meter.accept(value);
  }

  /** Removes and returns the values. */
  public Distribution drain() {
    var drained = new HashMap<Integer, Long>();
    long floor = 0;
    for (int bucket = 0; bucket < Distribution.BUCKETS; bucket++) {
      if (counts.get(bucket) > 0) {
        drained.put(bucket, counts.getAndSet(bucket, 0));
        floor = Distribution.lowerBound(bucket);
      }
    }
    // The previous drain may have taken the maximum of a value that was counted after it.
    return new Distribution(drained, Math.max(floor, max.getAndSet(0)));
  }
}
