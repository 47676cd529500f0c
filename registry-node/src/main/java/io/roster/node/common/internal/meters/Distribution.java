package io.roster.node.common.internal.meters;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Durations in nanoseconds or sizes in bytes, in ten buckets for each power of ten. Nodes send it
 * to each other, so the buckets must not change.
 *
 * @param counts by bucket, without the empty ones
 * @param max the largest value
 */
public record Distribution(Map<Integer, Long> counts, long max) {

  /** Inclusive upper bounds. Nodes exchange the numbers of the buckets. */
  private static final long[] BOUNDS =
      LongStream.iterate(1, scale -> scale * 10)
          .limit(11)
          .flatMap(
              scale ->
                  LongStream.of(10, 12, 15, 20, 25, 30, 40, 50, 60, 80).map(step -> step * scale))
          .toArray();

  /** The last bucket has no upper bound. */
  static final int BUCKETS = BOUNDS.length + 1;

  public static final Distribution EMPTY = new Distribution(Map.of(), 0);

  public Distribution {
    counts.forEach(
        (bucket, count) ->
            checkArgument(
                bucket >= 0 && bucket < BUCKETS && count > 0,
                "expected a positive count in one of the buckets, got: %s in %s",
                count,
                bucket));
    counts = ImmutableSortedMap.copyOf(counts);
  }

  /** One value, {@code count} times. */
  public static Distribution of(long value, long count) {
    return count <= 0 ? EMPTY : new Distribution(Map.of(bucketOf(value), count), value);
  }

  static int bucketOf(long value) {
    int found = Arrays.binarySearch(BOUNDS, value);
    return found < 0 ? -found - 1 : found;
  }

  static long lowerBound(int bucket) {
    return bucket == 0 ? 0 : BOUNDS[bucket - 1];
  }

  public long count() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  public Distribution plus(Distribution other) {
    var sum = new HashMap<>(counts);
    other.counts.forEach((bucket, count) -> sum.merge(bucket, count, Long::sum));
    return new Distribution(sum, Math.max(max, other.max));
  }

  /** Returns an estimate from the bucket of the quantile, at most {@link #max}; zero if empty. */
  public long quantile(double share) {
    long rank = (long) Math.ceil(share * count());
    for (var entry : counts.entrySet()) {
      int bucket = entry.getKey();
      if (rank <= entry.getValue()) {
        long upper = bucket == BOUNDS.length ? max : Math.min(max, BOUNDS[bucket]);
        long lower = Math.min(upper, lowerBound(bucket));
        return lower + (long) ((double) (upper - lower) * rank / entry.getValue());
      }
      rank -= entry.getValue();
    }
    return max;
  }
}
