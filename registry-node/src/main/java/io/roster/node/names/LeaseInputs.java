package io.roster.node.names;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.engine.PacedTasks;
import io.roster.node.names.internal.history.OwnerEnd;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Passes the inputs of the lease protocol to the table. The reservations of ended leases leave in
 * steps, and a request for one of those names removes its reservation first. Confined to the names
 * thread.
 */
final class LeaseInputs {
  private static final int PER_STEP = 500;

  private final Consumer<NamesInput> table;

  /** It needs no limit, because the table has a row for each entry. */
  private final PacedTasks ends;

  LeaseInputs(Executor thread, Consumer<NamesInput> table) {
    this.table = table;
    ends = new PacedTasks(thread, PER_STEP, Long.MAX_VALUE);
  }

  void handle(NamesInput input) {
    switch (input) {
      case NamesInput.Unreserve it when it.cause() != OwnerEnd.RELEASED -> {
        ends.add(it.reservation().name(), () -> table.accept(it));
        return;
      }
      case NamesInput.Unreserve it -> hurry(it.reservation().name());
      case NamesInput.Reserve(Claim claim) -> hurry(claim.name());
      // From then on, a reservation can win a conflict with that peer.
      case NamesInput.Merged(_, boolean isMerged) when isMerged -> ends.hurryAll();
      default -> {}
    }
    table.accept(input);
  }

  /** Removes the name's reservation now, if its lease has ended. */
  void hurry(ProcessName name) {
    ends.hurry(name);
  }

  /** Runs the task when lookups miss the names of all leases that have ended so far. */
  void afterRemoval(Runnable task) {
    ends.addBatch(0, task);
  }
}
