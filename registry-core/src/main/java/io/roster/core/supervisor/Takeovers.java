package io.roster.core.supervisor;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Limits the waiting dynamic children that start at once. After a heal, thousands of registrations
 * could otherwise time out together, at each try. Confined to the supervisor.
 */
final class Takeovers {

  static final int RUNNING_MAX = 256;

  private final SequencedSet<Child> queued = new LinkedHashSet<>();
  private int running;

  /** If it returns true, the caller starts the child, and calls {@link #end} after any result. */
  boolean beginOrQueue(Child child) {
    if (running == RUNNING_MAX) {
      queued.add(child);
      return false;
    }
    running++;
    return true;
  }

  /** Passes queued children to {@code retry} until one of them begins. */
  void end(Consumer<Child> retry) {
    running--;
    while (running < RUNNING_MAX && !queued.isEmpty()) {
      Child next = queued.removeFirst();
      if (next.is(ChildInfo.Status.STANDING_BY) || next.is(ChildInfo.Status.RESTARTING)) {
        retry.accept(next);
      }
    }
  }
}
