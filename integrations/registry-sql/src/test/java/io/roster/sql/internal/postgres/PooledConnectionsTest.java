package io.roster.sql.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PooledConnectionsTest {

  @Test
  void only_refused_logins_back_off() {
    assertThat(intervalsAfter("28P01"))
        .containsExactly(150L, 300L, 600L, 1200L, 2400L, 3000L, 3000L);
    assertThat(intervalsAfter("08001")).containsOnly(150L);
  }

  @Test
  void a_pool_grows_with_long_waits_or_load_and_shrinks_at_rest() {
    long milli = 1_000_000;
    var size = new PoolSize(3, 0);

    assertThat(size.afterWait(0, 10 * milli)).isEqualTo(1);
    assertThat(size.afterUse(1_990 * milli, 2_000 * milli, true)).isEqualTo(1);
    assertThat(size.afterWait(2_000 * milli, 2_025 * milli)).isEqualTo(2);
    assertThat(size.afterUse(4_500 * milli, 4_501 * milli, false)).isEqualTo(2);
    assertThat(size.afterUse(2_000 * milli, 5_000 * milli, true)).isEqualTo(3);
    assertThat(size.afterUse(6_990 * milli, 7_000 * milli, true)).isEqualTo(1);
  }

  private static Stream<Long> intervalsAfter(String state) {
    var failure = new SQLException("", state);
    return Stream.iterate(Duration.ofMillis(150), it -> ElasticPool.intervalAfter(failure, it))
        .limit(7)
        .map(Duration::toMillis);
  }
}
