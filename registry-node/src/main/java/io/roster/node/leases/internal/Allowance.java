package io.roster.node.leases.internal;

import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Limits the number of things of one kind, and counts their bytes in the budget. Thread-safe. */
final class Allowance {
  private final Backlog backlog;
  private final String things;
  private final int countMax;
  private final Semaphore free;

  Allowance(ByteBudget budget, int countMax, String things) {
    backlog = budget.open("registry", () -> things);
    this.countMax = countMax;
    this.things = things;
    free = new Semaphore(countMax);
  }

  /** Counts one more, or returns the refusal. */
  Optional<Failed> take(long bytes) {
    if (!free.tryAcquire()) {
      return Optional.of(LeaseReplies.limit(countMax, things));
    }
    if (bytes > 0 && !backlog.tryAdd(bytes)) {
      free.release();
      return Optional.of(LeaseReplies.noRoom("the node's budget has no room for more " + things));
    }
    return Optional.empty();
  }

  int count() {
    return countMax - free.availablePermits();
  }

  void giveBack(long bytes) {
    backlog.release(bytes);
    free.release();
  }
}
