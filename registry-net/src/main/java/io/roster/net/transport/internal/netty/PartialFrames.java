package io.roster.net.transport.internal.netty;

import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Queue;

/**
 * Limits the large frames that a node reads from its clients at once, because each needs its whole
 * size in direct memory. The others wait in their sockets, in order. Thread-safe.
 */
final class PartialFrames {
  /** Smaller frames need no turn. */
  static final int LARGE_BYTES = 64 << 10;

  private static final int BUDGET_DIVISOR = 4;

  private record Reader(int bytes, Runnable resume) {}

  private final ByteBudget budget;
  private final Backlog backlog;

  /** Guarded by this. It has at most one entry for each connection. */
  private final Queue<Reader> waiting = new ArrayDeque<>();

  PartialFrames(ByteBudget budget) {
    this.budget = budget;
    backlog = budget.open("input", () -> "large frames from clients");
  }

  /** Returns whether the turn begins now. Otherwise {@code resume} runs when it does. */
  synchronized boolean begin(int bytes, Runnable resume) {
    boolean begins = waiting.isEmpty() && take(bytes);
    if (!begins) {
      waiting.add(new Reader(bytes, resume));
    }
    return begins;
  }

  private boolean take(int bytes) {
    boolean fits = backlog.bytes() < budget.limitBytes() / BUDGET_DIVISOR;
    if (fits) {
      backlog.add(bytes);
    }
    return fits;
  }

  /** Ends a turn that has begun. */
  void end(int bytes) {
    var resumed = new ArrayList<Reader>();
    synchronized (this) {
      backlog.release(bytes);
      while (!waiting.isEmpty() && take(waiting.element().bytes)) {
        resumed.add(waiting.remove());
      }
    }
    resumed.forEach(reader -> reader.resume.run());
  }
}
