package io.roster.node.names;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.history.OwnerEnd;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Removes the reservations of ended leases from the table in steps, so that other requests pass
 * between them. A request for one of those names removes its reservation first. Confined to the
 * names thread.
 */
final class EndedReservations {
  private static final int PER_STEP = 500;

  private final Executor thread;
  private final Consumer<NamesInput> table;

  /** It needs no limit, because the table has a row for each entry. */
  private final SequencedMap<ProcessName, NamesInput.Unreserve> backlog = new LinkedHashMap<>();

  private final Deque<Runnable> waiters = new ArrayDeque<>();
  private int removedInStep;

  EndedReservations(Executor thread, Consumer<NamesInput> table) {
    this.thread = thread;
    this.table = table;
  }

  /** Takes any input from the lease protocol. */
  void handle(NamesInput input) {
    switch (input) {
      case NamesInput.Reserve(Claim claim) -> hurry(claim.name());
      case NamesInput.Unreserve it -> {
        ProcessName name = it.reservation().name();
        hurry(name);
        // The waiters of a lock ask for nothing until they see its release.
        if (it.cause() != OwnerEnd.RELEASED && !Claim.isLock(name) && !takeTurn()) {
          backlog.put(name, it);
          return;
        }
      }
      // From then on, a reservation can win a conflict with that peer.
      case NamesInput.Merged(_, boolean isMerged) when isMerged -> {
        while (!backlog.isEmpty()) {
          removeOldest();
        }
      }
      default -> {}
    }
    table.accept(input);
  }

  boolean isEmpty() {
    return backlog.isEmpty();
  }

  void hurry(ProcessName name) {
    NamesInput.Unreserve ended = backlog.isEmpty() ? null : backlog.remove(name);
    if (ended != null) {
      table.accept(ended);
    }
  }

  /** Runs the task when lookups miss the names of all leases that have ended so far. */
  void afterRemoval(Runnable task) {
    if (backlog.isEmpty()) {
      task.run();
    } else {
      waiters.add(task);
    }
  }

  private boolean takeTurn() {
    if (removedInStep == PER_STEP) {
      return false;
    }
    if (removedInStep++ == 0) {
      thread.execute(this::step);
    }
    return true;
  }

  private void step() {
    removedInStep = 0;
    while (!backlog.isEmpty() && takeTurn()) {
      removeOldest();
    }
    while (backlog.isEmpty() && !waiters.isEmpty()) {
      waiters.removeFirst().run();
    }
  }

  private void removeOldest() {
    table.accept(backlog.pollFirstEntry().getValue());
  }
}
