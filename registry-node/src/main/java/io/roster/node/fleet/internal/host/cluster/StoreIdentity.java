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

  /** A peer with another id would run the same workers from empty states, so the younger stops. */
  void onOtherId(NodeId peer, String id) {
    String other = database.isEmpty() ? "a database" : "another database";
    String problem = describe(peer, id.equals(MEMORY) ? MEMORY : other);
    if (peer.incarnation() < self.incarnation()) {
      stopNode.accept(problem);
    } else {
      LOG.warn("{}; node {} gets no workers", problem, peer.name());
    }
  }

  /** The peer has worked first, on a database with the same id. One of the two is a backup. */
  void onCopy(NodeId peer) {
    stopNode.accept(
        describe(peer, "another copy of that database")
            + ". To try out a backup, use another cluster secret");
  }

  private String describe(NodeId peer, String theirs) {
    String ours = database.map(Database::location).orElse(MEMORY);
    return "expected the same store (roster.store) on all nodes, got: %s on node %s, and %s on node %s"
        .formatted(ours, self.name(), theirs, peer.name());
  }
}
