package io.roster.net.transport.internal.netty;

import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Draws the bytes of a {@link SendBuffer} from the node's budget, in steps, so that a connection
 * which keeps up never touches it. Thread-safe.
 */
final class SendBacklog {
  private static final int STEP_BYTES = 16 << 10;

  /** Of the budget's limit: how far replies and small frames may overdraw it. */
  private static final double OVERDRAFT_MAX = 1.25;

  /** Above this share of the budget's limit, a flood of vital frames closes its connection. */
  private static final double BREAK_SHARE = 1.5;

  /** Fewer vital bytes are no flood, and neither is a quarter of the budget. */
  private static final int FLOOD_BYTES = 8 << 20;

  private final ByteBudget budget;
  private final Backlog backlog;
  private final SendBuffer buffer;
  private final AtomicBoolean isUpdating = new AtomicBoolean();
  private volatile long drawn;

  SendBacklog(ByteBudget budget, String kind, String name, SendBuffer buffer) {
    this.budget = budget;
    this.buffer = buffer;
    backlog = budget.open(kind, () -> name);
  }

  boolean admits(Outgoing frame) {
    int bytes = frame.payload().size();
    long more = buffer.bytes() + bytes - drawn;
    return more < STEP_BYTES
        || backlog.hasRoom(more)
        || switch (frame.urgency()) {
          case PUBLICATION -> false;
          case MESSAGE -> bytes <= ByteBudget.SMALL_BYTES && mayOverdraw(frame);
          case CONTROL -> buffer.bytes() < FLOOD_BYTES || !budget.isExhausted();
          case REPLY -> mayOverdraw(frame);
          case VITAL ->
              buffer.vitalBytes() < Math.max(FLOOD_BYTES, budget.limitBytes() / 4)
                  || !budget.exceeds(BREAK_SHARE);
        };
  }

  /** An idle connection may, and on a congested one a sender that has not caused the congestion. */
  private boolean mayOverdraw(Outgoing frame) {
    if (buffer.bytes() < SendBuffer.PROMPT_BYTES) {
      return !budget.isExhausted();
    }
    int bytes = frame.payload().size();
    return buffer.bytesOf(frame.key()) + bytes <= SendBuffer.PROMPT_BYTES
        && !budget.exceeds(bytes <= ByteBudget.SMALL_BYTES ? OVERDRAFT_MAX : 1);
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
    return buffer.bytes() / STEP_BYTES * STEP_BYTES;
  }

  void close() {
    backlog.close();
  }
}
