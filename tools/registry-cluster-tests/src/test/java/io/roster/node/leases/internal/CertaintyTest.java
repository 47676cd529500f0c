package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.TestCluster;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CertaintyTest {
  @Test
  void a_read_is_repeated_if_a_doubt_arises_while_it_runs() {
    try (var cluster = TestCluster.start(List.of(NodeOptions.loopback("a").withQuorum("a")))) {
      var node = cluster.node("a");
      var table = new ClaimTable(1, ProtocolLimits.USUAL);
      table.doubts.renewed(Long.MAX_VALUE, Set.of());
      table.doubts.setHasLeader(true);
      var replica = new Replica(table, WorkerNames.of(node.system()));
      var certainty = new Certainty(node.system(), node.membership(), replica, () -> 0, () -> {});
      var reads = new AtomicInteger();
      var doubts = new AtomicInteger(1);

      int result =
          certainty.read(
              reads::incrementAndGet, () -> reads.get() == 1 && doubts.getAndDecrement() > 0);

      assertThat(result).isEqualTo(2);
    }
  }
}
