package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.internal.budget.ByteBudget;
import io.roster.junit.TestCluster;
import io.roster.node.RosterNode;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.WorkerNames;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NameFeedTest {
  private final TestCluster cluster = TestCluster.start(List.of(NodeOptions.loopback("a")));
  private final RosterNode node = cluster.node("a");
  private final NameFeed feed =
      new NameFeed(
          ByteBudget.of(node.system()),
          node.names(),
          new Certainty(
              node.system(),
              node.membership(),
              new Replica(new ClaimTable(1, ProtocolLimits.USUAL), WorkerNames.of(node.system())),
              System::nanoTime,
              () -> {}),
          new NameFeed.Snapshot(this::readWhileStopping, () -> false),
          new ListTurns(1),
          _ -> {});

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void a_watch_does_not_report_what_it_has_read_while_its_node_stopped() throws Exception {
    assertThat(feed.next(Duration.ZERO)).isEqualTo(NameDirectory.LEAVING);
  }

  private Iterator<Claim> readWhileStopping() {
    feed.end(NameDirectory.LEAVING);
    return Collections.emptyIterator();
  }
}
