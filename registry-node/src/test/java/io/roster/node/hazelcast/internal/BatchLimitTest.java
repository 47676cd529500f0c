package io.roster.node.hazelcast.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BatchLimitTest {

  private final BatchLimit limit = new BatchLimit();

  @Test
  void full_batches_double_while_they_are_fast() {
    assertThat(fullBatches(7, true)).containsExactly(64, 128, 256, 512, 1_024, 2_000, 2_000);
  }

  @Test
  void slow_batches_halve() {
    var _ = fullBatches(3, true);

    assertThat(fullBatches(4, false)).containsExactly(128, 64, 32, 32);
  }

  @Test
  void a_small_fast_batch_says_nothing_about_large_ones() {
    limit.onBatch(1, true);

    assertThat(limit.get()).isEqualTo(BatchLimit.MIN);
  }

  /** Returns the limit after each batch. */
  private int[] fullBatches(int count, boolean areFast) {
    return IntStream.range(0, count)
        .map(
            _ -> {
              limit.onBatch(limit.get(), areFast);
              return limit.get();
            })
        .toArray();
  }
}
