package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the drill on real nodes. */
@Timeout(600)
@Tag("slow")
class BankDrillIT {
  @TempDir Path logs;

  @Test
  void in_memory_every_payment_is_applied_once_though_a_node_is_killed() throws Exception {
    assertPasses(StoreChoice.MEMORY, 0, WorkerFault.KILL);
  }

  @Test
  void with_voters_every_payment_is_applied_once_though_a_node_is_killed() throws Exception {
    assertPasses(StoreChoice.MEMORY, 3, WorkerFault.KILL);
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void in_postgresql_every_payment_is_applied_once_through_a_kill_and_a_failover()
      throws Exception {
    assertPasses(StoreChoice.POSTGRES, 0, WorkerFault.KILL, WorkerFault.STORE_FAILOVER);
  }

  private void assertPasses(StoreChoice store, int voters, WorkerFault... faults)
      throws InterruptedException {
    var options =
        new WorkerDrillOptions(
            Math.max(3, voters + 1),
            List.of(faults),
            Duration.ZERO,
            Range.singleton(Duration.ZERO),
            1,
            store,
            voters);

    var verdict = BankDrill.run(options, false, logs, System.err::println);

    assertThat(verdict.isPass()).as("%s", verdict.toJson()).isTrue();
    assertThat(verdict.faults()).isEqualTo(faults.length);
    assertThat(verdict.ticks()).isPositive();
  }
}
