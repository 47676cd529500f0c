package io.roster.net.transport.internal.netty;

import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Draws the bytes of a {@link SendBuffer} from the node's budget, in steps, so that a connection
 * which keeps up never touches it. Thread-safe.
 */
final class SendBacklog {
  private static final int STEP_BYTES = 16 << 10;

  /** Of the budget's limit: how far replies and small frames may overdraw it. */
  private static final double OVERDRAFT_MAX = 1.25;

  /** So much can wait for a peer that reads promptly. */
  private static final int PROMPT_BYTES = 256 << 10;

  /** Closing a link with less would free too little. */
  private static final int BREAK_BYTES = 8 << 20;

  /** How long a frame is still accepted when the budget runs short. */
  enum Urgency {
    MESSAGE,
    /** A reply to a client, or a small message that shares its lane with large ones. */
    PREFERRED,
    /** The link closes if it is refused. */
    VITAL
  }

  private final ByteBudget budget;
  private final Backlog backlog;
  private final LongSupplier buffered;
  private final AtomicBoolean isUpdating = new AtomicBoolean();
  private volatile long drawn;

  SendBacklog(ByteBudget budget, String kind, String name, LongSupplier buffered) {
    this.budget = budget;
    this.buffered = buffered;
    backlog = budget.open(kind, () -> name);
  }

  boolean admits(int bytes, Urgency urgency) {
    long waiting = buffered.getAsLong();
    long more = waiting + bytes - drawn;
    return more < STEP_BYTES
        || backlog.hasRoom(more)
        || switch (urgency) {
          case MESSAGE -> false;
          case PREFERRED ->
              waiting < PROMPT_BYTES ? !budget.isExhausted() : !budget.exceeds(OVERDRAFT_MAX);
          case VITAL -> waiting < BREAK_BYTES || !budget.isExhausted();
        };
  }

  /** Whether it holds bytes that others need. */
  boolean isShort() {
    return drawn > 0 && !backlog.hasRoom(STEP_BYTES);
  }

  void onRefused() {
    backlog.onRefused();
  }

  /** Call it after each change of the buffer, outside its spin lock. */
  void update() {
    // No sender waits for another: the one that updates looks again afterwards.
    while (due() != drawn && isUpdating.compareAndSet(false, true)) {
      try {
        long next = due();
        if (next > drawn) {
          backlog.add(next - drawn);
        } else {
          backlog.release(drawn - next);
        }
        drawn = next;
      } finally {
        isUpdating.set(false);
      }
    }
  }

  private long due() {
    return buffered.getAsLong() / STEP_BYTES * STEP_BYTES;
  }

  void close() {
    backlog.close();
  }
}
