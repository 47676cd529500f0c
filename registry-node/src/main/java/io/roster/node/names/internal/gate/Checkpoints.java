package io.roster.node.names.internal.gate;

import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesMessage.Checkpoint;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Tells the {@link Interests} of other nodes what this one no longer has or wants. */
final class Checkpoints {
  /** A name that was given up for this long no longer depends on this node. */
  private static final long DELAY_NANOS = 100_000_000L;

  /** A handover costs other nodes a round trip, and a closing lease soon ends its reservations. */
  private static final long HANDOVER_WAIT_NANOS = 10 * DELAY_NANOS;

  private final NameTable table;

  /** The names that have lost their local claim since the last checkpoint, but are reserved. */
  private final Set<ProcessName> handedOver = new HashSet<>();

  private long handovers;
  private long handoverNanos = Machine.NEVER;
  private long dueNanos = Machine.NEVER;

  Checkpoints(NameTable table) {
    this.table = table;
  }

  /** When the voters need a digest before the usual one. */
  long dueNanos() {
    return dueNanos;
  }

  void changed(long nowNanos) {
    dueNanos = Math.min(dueNanos, nowNanos + DELAY_NANOS);
  }

  void sent() {
    dueNanos = Machine.NEVER;
  }

  void released(ProcessName name, long nowNanos) {
    changed(nowNanos);
    if (table.reservation(name).isPresent()) {
      handedOver.add(name);
    }
  }

  void unreserved(ProcessName name) {
    if (table.reservation(name).isEmpty()) {
      handedOver.remove(name);
    }
  }

  Optional<Checkpoint> next(Collection<Applicant> open, long lastTicket, long nowNanos) {
    if (!handedOver.isEmpty()) {
      handoverNanos = Math.min(handoverNanos, nowNanos + HANDOVER_WAIT_NANOS);
      if (nowNanos < handoverNanos) {
        changed(nowNanos);
        return Optional.empty();
      }
      handedOver.clear();
      handovers++;
    }
    handoverNanos = Machine.NEVER;
    long settled = lastTicket;
    for (Applicant applicant : open) {
      if (applicant.ticket > 0) {
        settled = Math.min(settled, applicant.ticket - 1);
      }
    }
    return Optional.of(new Checkpoint(settled, lastTicket, handovers));
  }
}
