package io.roster.node.fleet.internal.host.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RestartDelaysTest {

  private static final ProcessName NAME = new ProcessName("w");

  private final RestartDelays delays = new RestartDelays();
  private long nowMillis;

  @Test
  void the_first_retry_is_immediate_and_then_the_delay_doubles() {
    assertThat(LongStream.generate(this::millisAfterFailure).limit(11))
        .containsExactly(
            0L, 200L, 400L, 800L, 1_600L, 3_200L, 6_400L, 12_800L, 25_600L, 30_000L, 30_000L);
  }

  @Test
  void the_delay_resets_after_a_success_or_a_long_time_without_failure() {
    millisAfterFailure();
    millisAfterFailure();
    nowMillis += 40_000;
    assertThat(millisAfterFailure()).isZero();

    millisAfterFailure();
    delays.forget(NAME);
    assertThat(millisAfterFailure()).isZero();
  }

  private long millisAfterFailure() {
    long start = nowMillis;
    delays.add(NAME, "broken", nowNanos());
    while (delays.reason(NAME, nowNanos()).isPresent()) {
      nowMillis++;
    }
    return nowMillis - start;
  }

  private long nowNanos() {
    return Duration.ofMillis(nowMillis).toNanos();
  }
}
