package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauselessTickerTest {

  @Test
  void a_long_pause_counts_as_a_tenth_of_a_second() {
    var real = new AtomicLong(7);
    var ticker = new PauselessTicker(real::get);

    real.addAndGet(60_000_000_000L);
    assertThat(ticker.nowNanos()).isEqualTo(100_000_000L);
    ticker.beat();
    real.addAndGet(5);

    assertThat(ticker.nowNanos()).isEqualTo(100_000_005L);
  }
}
