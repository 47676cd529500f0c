package io.roster.node.common.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;

/**
 * Sends a part's frames on the control lanes a few tasks later. One change of a leased name causes
 * frames of up to three machines, and a packet costs more than all their work. Confined to the
 * part.
 */
public final class SharedWrites {

  /** The next machine takes one task for its input, and one for its tick. */
  private static final int TASKS_AHEAD = 2;

  /** Behind a longer queue, frames would wait for unrelated work. */
  private static final int QUEUED_MAX = 16;

  private final Transport transport;
  private final Part part;
  private boolean isFlushDue;

  public SharedWrites(Transport transport, Part part) {
    this.transport = transport;
    this.part = part;
  }

  public Sent send(NodeId peer, Frame frame) {
    Sent sent = transport.sendWithNext(peer.name(), frame);
    if (!isFlushDue) {
      isFlushDue = true;
      flushAfter(TASKS_AHEAD + 1);
    }
    return sent;
  }

  /** Sends the waiting frames now. */
  public void flush() {
    if (isFlushDue) {
      isFlushDue = false;
      transport.flush();
    }
  }

  private void flushAfter(int tasks) {
    if (tasks > 0 && isFlushDue && part.queued() <= QUEUED_MAX) {
      part.execute(() -> flushAfter(tasks - 1));
    } else {
      flush();
    }
  }
}
