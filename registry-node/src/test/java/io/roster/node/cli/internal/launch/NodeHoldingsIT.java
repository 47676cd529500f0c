package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.AdminServer;
import io.roster.node.admin.RouteTable;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeHoldingsIT {

  @Test
  void all_leases_are_read() throws IOException {
    var routes = new RouteTable();
    List.of("/names", "/locks", "/conflicts").forEach(path -> routes.get(path, _ -> List.of()));
    routes.get(
        "/leases",
        request ->
            IntStream.range(0, 10_001)
                .limit(ListQuery.of(request).limit())
                .mapToObj(
                    i -> Map.of("key", "k" + i, "names", List.of("n" + i), "locks", List.of()))
                .toList());

    try (var node = AdminServer.start(NodeOptions.loopback("a"), routes)) {
      int leased = NodeHoldings.read("a", ClusterLayout.client(node.port())).leased().size();

      assertThat(leased).isEqualTo(10_001);
    }
  }
}
