package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessBody;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.node.names.NamesCluster.NamesNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MassDeathIT {

  private static final int NODES = 5;
  private static final int OWNERS = 40;

  @Test
  void linked_owners_that_end_together_free_all_their_names_everywhere() {
    var store = new InMemoryNameStore();
    try (var cluster = new NamesCluster(NamesOptions.DEFAULT, _ -> store)) {
      Map<NamesNode, Pid> roots = new HashMap<>();
      for (int i = 0; i < NODES; i++) {
        var node = cluster.start("n" + i);
        roots.put(node, node.system().spawn(owner(node, OWNERS)));
      }
      awaitNames(cluster, NODES * OWNERS);

      roots.forEach((node, root) -> node.system().exit(root, ExitReason.killed()));

      awaitNames(cluster, 0);
    }
  }

  /** Registers a name, spawns the next linked owner and waits. */
  private static ProcessBody owner(NamesNode node, int count) {
    return self -> {
      node.names().register(new ProcessName(node.node().id().name() + "-" + count), self.pid());
      if (count > 1) {
        self.spawnLink(owner(node, count - 1));
      }
      self.receive();
    };
  }

  private static void awaitNames(NamesCluster cluster, int count) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () -> {
              for (var node : cluster.nodes()) {
                assertThat(node.names().names()).hasSize(count);
              }
            });
  }
}
