package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.names.internal.conflict.ConflictTimeouts;
import org.junit.jupiter.api.Test;

class CycleSearchTest {
  /** A cycle can arise just after a search, and then two more must find it. */
  @Test
  void the_pause_grows_with_the_names_but_three_searches_precede_the_timeout() {
    assertThat(CycleSearch.pauseNanos(10_000_000))
        .isGreaterThan(CycleSearch.pauseNanos(100_000))
        .isLessThan(ConflictTimeouts.TIMEOUT_NANOS / 3);
  }
}
