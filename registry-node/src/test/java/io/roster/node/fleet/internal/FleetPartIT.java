package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The fleet after a crash of its supervised process. */
@Timeout(60)
final class FleetPartIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void ticks_continue_after_a_tick_throws_an_error() {
    try (var tallies = new TallyFleet()) {
      var node = tallies.cluster.start("a");
      var names = tallies.startAll(node, 1);
      Pid worker = node.names.whereis(names.getFirst()).orElseThrow();
      var ticks = new AtomicInteger();

      tallies.cluster.onTick =
          () -> {
            if (ticks.incrementAndGet() <= 3) {
              throw new NoClassDefFoundError("for the test");
            }
          };

      await().atMost(TIMEOUT).until(() -> ticks.get() > 3);
      assertThat(node.names.whereis(names.getFirst())).contains(worker);
      assertThat(node.fleet.start(new ProcessName("next"), "tally", ""))
          .isInstanceOf(WorkerStart.Started.class);
    }
  }
}
