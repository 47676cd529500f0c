package io.roster.sql.internal;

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

  private static Stream<Long> intervalsAfter(String state) {
    var failure = new SQLException("", state);
    return Stream.iterate(
            Duration.ofMillis(150), it -> PooledConnections.intervalAfter(failure, it))
        .limit(7)
        .map(Duration::toMillis);
  }
}
