package io.roster.node.hazelcast.internal;

/**
 * How many operations the next batch of a partition may hold. Not thread-safe.
 *
 * <p>The operations of a batch that times out are sent again while Hazelcast still works on it.
 * With large batches, a slow cluster would then do nothing else. So batches grow only while they
 * succeed quickly, and the other operations wait in their queue.
 */
final class BatchLimit {
  /** Each batch has a fixed cost, so smaller ones would slow a busy cluster further. */
  static final int MIN = 32;

  static final int MAX = 2_000;

  private int limit = MIN;

  int get() {
    return limit;
  }

  /** A batch that has failed does not count as fast. */
  void onBatch(int size, boolean wasFast) {
    if (!wasFast) {
      limit = Math.max(MIN, size / 2);
    } else if (size == limit) {
      limit = Math.min(MAX, 2 * limit);
    }
  }
}
