package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.store.Database;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Keeps nodes with different stores from forming a cluster. Thread-safe. */
public record StoreIdentity(NodeId self, Optional<Database> database, Consumer<String> stopNode) {

  private static final Logger LOG = Loggers.of(StoreIdentity.class);

  private static final String MEMORY = "memory";

  public String id() {
    return database.map(Database::id).orElse(MEMORY);
  }

  /** A peer has another id. */
  void onOtherId(NodeId peer, String id) {
    String other = database.isEmpty() ? "a database" : "another database";
    onOtherStore(peer, id.equals(MEMORY) ? MEMORY : other);
  }

  /** A node with another store would run the same ids from empty states, so the younger stops. */
  void onOtherStore(NodeId peer, String theirs) {
    String ours = database.map(Database::location).orElse(MEMORY);
    String problem =
        "expected the same store (roster.store) on all nodes, got: %s on node %s, and %s on node %s"
            .formatted(ours, self.name(), theirs, peer.name());
    if (peer.incarnation() < self.incarnation()) {
      stopNode.accept(problem);
    } else {
      LOG.warn("{}; node {} gets no workers", problem, peer.name());
    }
  }
}
