package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Predicate;

/**
 * Removes the claims of nodes that are gone, a few at a time, so that registrations need not wait.
 * The index and lookups ignore those claims from the start.
 */
final class ClaimSweep {

  private static final int STEP_ROWS = 1_000;

  private final TableState state;
  private final StoreSync store;
  private Iterator<ClaimRow> rows = Collections.emptyIterator();
  private Predicate<ProcessName> share = _ -> false;

  ClaimSweep(TableState state, StoreSync store) {
    this.state = state;
    this.store = store;
  }

  boolean isIdle() {
    return !state.index.hasDeparted();
  }

  void start(NodeId node) {
    state.index.depart(node);
    rows = state.index.table.sortedRows();
    share = state.peers.cleanupShare();
    step();
  }

  /** Must precede new claims of a node that has returned. */
  void finish(NodeId node) {
    while (state.index.isDeparted(node)) {
      step();
    }
  }

  /** Its adopter must continue above the stored epoch, and the store may drop a tombstone. */
  private boolean isLeasedLock(ProcessName name) {
    return Claim.isLock(name) && state.index.table.reservations.of(name.value()).isPresent();
  }

  void step() {
    if (isIdle()) {
      return;
    }
    for (int i = 0; i < state.limits.of(STEP_ROWS, 1) && rows.hasNext(); i++) {
      for (Claim claim : state.removeDeparted(rows.next())) {
        state.countBulk(1); // the store has its own failover to do first
        if (share.test(claim.name()) && !isLeasedLock(claim.name())) {
          store.releaseLater(claim.name(), claim.id());
        }
      }
    }
    if (!rows.hasNext()) {
      state.index.forgetDeparted();
    }
  }
}
