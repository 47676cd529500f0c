package io.roster.sql.internal;

import static org.awaitility.Awaitility.await;

import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.quorum.internal.Majority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first majority list of nodes that find each other through a database. */
@Tag("slow")
class FirstListIT {

  @Test
  void the_row_of_a_crashed_node_is_no_missing_seed(@TempDir Path folder) throws Exception {
    String store = "jdbc:sqlite:" + folder.resolve("roster.db");
    for (String name : List.of("a", "b")) {
      var node = RosterNode.builder(NodeOptions.loopback(name).withStore(store)).start();
      try {
        await().atMost(Duration.ofSeconds(60)).until(Majority.of(node.system())::isHeld);
      } finally {
        node.crash();
      }
    }
  }
}
