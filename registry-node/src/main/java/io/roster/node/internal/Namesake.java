package io.roster.node.internal;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.node.config.HostPort;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A running node with the name of the one that starts. Gossip would replace it at the first
 * contact, so the new node must prove earlier that it is not on a backup of the database.
 */
record Namesake(Member member, BooleanSupplier answers) {

  /** A node refreshes its row five times a second, from five seconds after its start at most. */
  private static final int READINGS = 30;

  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Blocks until its row in {@code table} has changed, or it has stopped. Otherwise throws. */
  void requireIn(NodeTable table, NodeId self) throws IOException, StoreException {
    // Only a beat reads the table. This node has no address yet.
    var own = new NodeTable.Presence(self, member.gossipAddress(), Set.of(), 0);
    try {
      long first = beatsIn(table.beat(own));
      for (int i = 0; i < READINGS; i++) {
        Uninterruptibles.sleepUninterruptibly(PAUSE);
        if (beatsIn(table.beat(own)) > first) {
          return;
        }
      }
    } finally {
      table.leave(self);
    }
    if (answers.getAsBoolean()) {
      throw new IOException(
          ("expected the same store (roster.store) as the node %s at %s, which this one would"
                  + " replace, got: a database without its heartbeats. Stop that node first. To try"
                  + " out a backup, use another cluster secret")
              .formatted(self.name(), HostPort.of(member.gossipAddress())));
    }
  }

  private long beatsIn(NodeTable.Roll roll) {
    return roll.nodes().stream()
        .filter(it -> it.node().equals(member.id()))
        .mapToLong(NodeTable.Presence::beats)
        .sum();
  }
}
