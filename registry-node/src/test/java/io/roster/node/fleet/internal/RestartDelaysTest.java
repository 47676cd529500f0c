package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RestartDelaysTest {

  private static final ProcessName NAME = new ProcessName("w");
  private final RestartDelays backOff = new RestartDelays(Duration.ofSeconds(1));
  private long nowNanos;

  @Test
  void the_first_retry_is_immediate_and_then_the_delay_doubles() {
    assertThat(pauseMillisAfterFailure()).isZero();
    assertThat(pauseMillisAfterFailure()).isEqualTo(200);
    assertThat(pauseMillisAfterFailure()).isEqualTo(400);
    assertThat(pauseMillisAfterFailure()).isEqualTo(800);
    assertThat(pauseMillisAfterFailure()).isEqualTo(1_000);
    assertThat(pauseMillisAfterFailure()).isEqualTo(1_000);
  }

  @Test
  void the_delay_resets_after_a_success_or_a_long_time_without_failure() {
    pauseMillisAfterFailure();
    pauseMillisAfterFailure();
    nowNanos += Duration.ofSeconds(40).toNanos();
    assertThat(pauseMillisAfterFailure()).isZero();

    pauseMillisAfterFailure();
    backOff.succeeded(NAME);
    assertThat(pauseMillisAfterFailure()).isZero();
  }

  private long pauseMillisAfterFailure() {
    Duration pause = backOff.failed(NAME, nowNanos);
    assertThat(backOff.isDue(NAME, nowNanos + pause.toNanos() - 1)).isFalse();
    nowNanos += pause.toNanos();
    assertThat(backOff.isDue(NAME, nowNanos)).isTrue();
    return pause.toMillis();
  }
}
