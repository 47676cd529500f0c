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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the drill on real nodes. Only reports late replies, which depend on the machine. */
@Timeout(300)
@Tag("slow")
class WorkerDrillIT {

  @TempDir Path logs;

  @Test
  @Tag("smoke")
  void workers_keep_what_they_acknowledged_though_nodes_are_killed_and_paused() throws Exception {
    var options =
        new WorkerDrillOptions(
            3,
            List.of(WorkerFault.PAUSE, WorkerFault.KILL, WorkerFault.DRAIN_KILL),
            Duration.ZERO,
            Range.closed(Duration.ofMillis(500), Duration.ofSeconds(12)),
            1,
            StoreChoice.MEMORY,
            0);

    var verdict = run(options);

    assertSafe(verdict);
    assertThat(verdict.faults()).isEqualTo(3);
    assertThat(verdict.acknowledged()).isPositive();
  }

  @Test
  @Tag("alone")
  @Timeout(600)
  void a_full_memory_store_survives_the_kill_of_a_node() throws Exception {
    var options =
        new WorkerDrillOptions(
            4,
            List.of(WorkerFault.FILL),
            Duration.ZERO,
            Range.singleton(Duration.ZERO),
            1,
            StoreChoice.MEMORY,
            0);

    var verdict = run(options);

    assertSafe(verdict);
    assertThat(verdict.faults()).isEqualTo(1);
  }

  @Test
  @Tag("alone")
  @Timeout(600)
  @Requires({Requirement.NETNS, Requirement.POSTGRES})
  void workers_in_postgresql_have_one_history_through_all_faults() throws Exception {
    var options =
        new WorkerDrillOptions(
            3,
            StoreChoice.POSTGRES.possibleFaults(),
            Duration.ZERO,
            Range.singleton(Duration.ofMillis(4_500)),
            1,
            StoreChoice.POSTGRES,
            0);

    var verdict = run(options);

    assertSafe(verdict);
    assertThat(verdict.faults()).isEqualTo(options.faults().size());
    assertThat(verdict.reads().answered()).isPositive();
    assertThat(verdict.passivations()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "postgres"})
  @Tag("alone")
  @Timeout(600)
  @Requires({Requirement.NETNS, Requirement.POSTGRES})
  void with_voters_workers_keep_what_they_acknowledged(String store) throws Exception {
    var faults = List.of(WorkerFault.DRAIN_KILL, WorkerFault.PAUSE, WorkerFault.SPLIT);
    var hold = Range.singleton(Duration.ofSeconds(8));
    var options =
        new WorkerDrillOptions(4, faults, Duration.ZERO, hold, 1, new StoreChoice(store), 3);

    var verdict = run(options);

    assertSafe(verdict);
    assertThat(verdict.faults()).isEqualTo(faults.size());
  }

  private WorkerVerdict run(WorkerDrillOptions options) throws InterruptedException {
    return WorkerDrill.run(options, Duration.ofMillis(200), false, logs, System.err::println);
  }

  private static void assertSafe(WorkerVerdict verdict) {
    assertThat(verdict.isSafe()).as("%s", verdict.toJson()).isTrue();
    System.out.println(verdict.summary());
    verdict.complaints().forEach(late -> System.out.println("late: " + late));
  }
}
