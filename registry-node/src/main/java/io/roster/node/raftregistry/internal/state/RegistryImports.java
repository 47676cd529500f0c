package io.roster.node.raftregistry.internal.state;

import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseOpened;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryCommand.ImportLease;
import io.roster.node.raftregistry.internal.format.SnapshotItem.LeaseClock;
import io.roster.node.raftregistry.internal.state.RegistryData.LiveLease;
import java.util.Optional;
import java.util.function.Consumer;

/** Adds what the default mode has granted. In a conflict, the log's owner stays. */
record RegistryImports(RegistryData data, LeaseClocks clocks, Consumer<RegistryChange> emit) {

  /** Ends a lease at its next renewal, unless all its pieces arrive. */
  private static final String INCOMPLETE = "names while the quorum was turned on";

  void add(NameSetTo claim) {
    Packed row = data.row(claim.name());
    // After a takeover, the former owner's node may already have imported the replaced claim.
    if (row == null || claim.replaces().equals(row.winner().map(Claim::id))) {
      emit.accept(claim);
    }
  }

  void add(ImportLease piece, long nowNanos) {
    FrozenLease it = piece.lease();
    if (!clocks.knows(it.key())) {
      clocks.set(new LeaseClock(it.key(), nowNanos, 0, INCOMPLETE));
      // No tenure has the number zero, so the lease will get a home.
      emit.accept(new LeaseOpened(it.key(), it.ttlNanos(), it.origin(), it.pid(), 0));
    }
    LiveLease lease = data.lease(it.key()).orElse(null);
    if (lease == null || !(isIncomplete(lease) || it.isChangedHere())) {
      return; // an older copy would bring released names back
    }
    clocks.extend(it.key(), nowNanos + it.ttlNanos());
    var _ = clocks.raise(it.key(), it.generation());
    for (NameSetTo name : piece.names()) {
      if (data.row(name.name()) == null) {
        emit.accept(
            new NameSetTo(
                name.name(),
                lease.pid(),
                name.epoch(),
                name.since(),
                name.token(),
                Optional.empty(),
                name.metadata()));
      } else if (!lease.names().contains(name.name())) {
        clocks.lose(it.key(), name.name().value());
      }
    }
    if (lease.names().size() >= piece.total() && isIncomplete(lease)) {
      clocks.lose(it.key(), it.lost());
    }
  }

  private boolean isIncomplete(LiveLease lease) {
    return clocks.of(lease.key()).lost().equals(INCOMPLETE);
  }
}
