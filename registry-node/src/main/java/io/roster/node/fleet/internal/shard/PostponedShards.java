package io.roster.node.fleet.internal.shard;

import io.roster.node.fleet.internal.store.ShardId;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Predicate;

/**
 * Shards that wait to be opened or moved. Thousands can wait for the same thing, so each tick looks
 * at them in turns, and goes on only while they succeed. Not thread-safe.
 */
final class PostponedShards {

  static final int FAILURES_MAX = 128;

  private final SequencedSet<ShardId> queue = new LinkedHashSet<>();

  boolean isEmpty() {
    return queue.isEmpty();
  }

  void add(ShardId shard) {
    queue.add(shard);
  }

  void remove(ShardId shard) {
    queue.remove(shard);
  }

  /** Tries each shard at most once. One that fails goes to the back. */
  void retry(Predicate<ShardId> attempt) {
    int failures = 0;
    for (int left = queue.size(); left > 0 && failures < FAILURES_MAX; left--) {
      ShardId shard = queue.removeFirst();
      if (!attempt.test(shard)) {
        failures++;
        queue.add(shard);
      }
    }
  }
}
