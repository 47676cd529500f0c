package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.BRIEF;
import static io.roster.testkit.operations.OperatedNodes.BUSY;
import static io.roster.testkit.operations.OperatedNodes.eventually;
import static io.roster.testkit.operations.OperatedNodes.get;
import static io.roster.testkit.operations.OperatedNodes.metric;
import static io.roster.testkit.operations.OperatedNodes.run;
import static io.roster.testkit.operations.OperatedNodes.use;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.config.NodeOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Routes, commands and metrics of nodes with the memory store. */
@Tag("slow")
@Timeout(180)
class MemoryStoreIT {
  @AutoClose private final OperatedNodes nodes = new OperatedNodes();

  @Test
  void idle_ids_are_counted_and_only_the_list_of_workers_has_them() throws Exception {
    var a = nodes.start("a", "");
    use(a, BRIEF, 10_001);
    use(a, BUSY, 2);

    eventually().until(() -> run(a, "members").endsWith("2 workers running, 10,001 idle"));
    assertThat(metric(a, "roster_workers", "idle")).isEqualTo(10_001);
    assertThat(metric(a, "roster_memory_store_bytes")).isGreaterThan(10_003);
    assertThat(metric(a, "roster_memory_store_fill_ratio")).isStrictlyBetween(0.0, 0.8);
    assertThat(get(a, "/metrics")).doesNotContain("roster_store");
    eventually()
        .untilAsserted(
            () ->
                assertThat(run(a, "doctor"))
                    .containsPattern("room for states +ok")
                    .doesNotContain("WRONG"));
    eventually().until(() -> !get(a, "/picture").contains("brief/"));
    assertThat(run(a, "workers").lines()).hasSize(10_004).doesNotHaveDuplicates();
    assertThat(run(a, "workers --limit 1")).endsWith("--after brief/0");

    assertThat(run(a, "workers stop brief/0")).startsWith("stopped brief/0");
    assertThat(run(a, "workers --limit 1")).doesNotContain("brief/0");
  }

  @Test
  void states_that_a_stop_has_lost_show_until_the_loss_is_accepted(@TempDir Path folder)
      throws Exception {
    var options = NodeOptions.loopback("a").withDataDirectory(folder);
    var before = nodes.launch(options);
    use(before, BUSY, 60);
    eventually().until(() -> get(before, "/picture").contains("\"busy\":60"));
    before.close();

    var a = nodes.launch(options);
    eventually().until(() -> a.view().verdict().headline().startsWith("60 states are missing"));
    assertThat(metric(a, "roster_memory_store_lost_states")).isEqualTo(60);
    assertThat(run(a, "doctor")).containsPattern("no lost states +WRONG").endsWith("exit 1");

    assertThat(run(a, "workers accept-loss")).endsWith("all nodes stopped: 60");
    assertThat(metric(a, "roster_memory_store_lost_states")).isZero();
    eventually().until(() -> a.view().verdict().level().equals("good"));
  }
}
