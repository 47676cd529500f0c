package io.roster.node.common.internal.meters;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DistributionTest {

  private final DistributionRecorder recorder = new DistributionRecorder();

  @Test
  void a_quantile_is_within_a_third_of_the_exact_one_and_never_above_the_maximum() {
    var random = new SplittableRandom(1);
    for (int round = 0; round < 500; round++) {
      long[] values =
          random
              .doubles(random.nextInt(1, 300), 2, random.nextDouble(2.1, 11.5))
              .mapToLong(exponent -> (long) Math.pow(10, exponent))
              .sorted()
              .toArray();
      Arrays.stream(values).forEach(recorder::record);

      Distribution all = recorder.drain();

      assertThat(all.max()).isEqualTo(values[values.length - 1]);
      for (double share : new double[] {0.5, 0.99, 1}) {
        long exact = values[(int) Math.ceil(share * values.length) - 1];
        assertThat(all.quantile(share))
            .isBetween(exact * 3 / 4, Math.min(all.max(), exact * 4 / 3));
      }
    }
  }

  @Test
  void a_value_above_all_buckets_keeps_its_size() {
    recorder.record(Duration.ofHours(1).toNanos());

    assertThat(Duration.ofNanos(recorder.drain().quantile(0.99))).hasHours(1);
  }

  @Test
  void a_drain_during_recording_neither_loses_nor_invents_a_value() {
    int count = 2_000_000;
    var recording =
        CompletableFuture.runAsync(
            () -> LongStream.range(0, count).forEach(i -> recorder.record(1_000 + i % 500)));

    Distribution all = Distribution.EMPTY;
    while (!recording.isDone()) {
      all = all.plus(recorder.drain());
    }
    all = all.plus(recorder.drain());

    assertThat(all.count()).isEqualTo(count);
    assertThat(all.counts().keySet()).allMatch(it -> it <= Distribution.bucketOf(1_500));
    assertThat(all.max()).isEqualTo(1_499);
  }
}
