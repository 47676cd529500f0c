package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.load.CounterCalls;
import io.roster.bench.load.LoadServer;
import io.roster.bench.load.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class LoadServerTest {

  @Test
  void a_round_that_ends_before_its_callers_start_still_has_a_rate() throws Exception {
    var called = new ArrayList<Integer>();
    CounterCalls counters =
        (_, callers) -> {
          for (IntSupplier caller : callers) {
            for (int i = caller.getAsInt(); i != CounterCalls.DONE; i = caller.getAsInt()) {
              called.add(i);
            }
          }
        };

    double rate =
        new LoadServer(counters, 3).callOwn(new Tally("id-", 3, false), Duration.ofSeconds(-1));

    assertThat(rate).isPositive();
    assertThat(called).containsExactly(0);
  }
}
