package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import io.roster.worker.WorkerType;
import org.junit.jupiter.api.Test;

class LargeArgumentsTest {

  @Test
  void a_worker_whose_arguments_cannot_reach_other_nodes_is_refused() {
    var type = WorkerType.of("job", Basket.class, String.class, (_, _) -> new Basket());
    try (var cluster = TestCluster.start(1, type)) {
      var fleet = cluster.node().fleet();

      var result = fleet.start(new ProcessName("job"), "job", "x".repeat(17 << 20));

      assertThat(result)
          .isInstanceOf(WorkerStart.BadArguments.class)
          .asString()
          .contains("roster.message-max");
      assertThat(fleet.workers()).isEmpty();
    }
  }
}
