package io.roster.node.fleet.internal.protocol;

import java.time.Duration;

/** Where a worker stands on its node. {@code docs/FLEET.md} has the table of phases and inputs. */
public enum Phase {
  /** The record is being opened. */
  OPENING,
  /** The record cannot be reached: calls are refused, and it is tried again. */
  UNREACHABLE,
  /** The server's {@code init} runs. */
  LOADING,
  /** The name is being taken. */
  NAMING,
  /** It has moved here and takes over the messages of the old process. */
  CATCHING_UP(Duration.ofSeconds(2)),
  /** It handles messages. */
  RUNNING,
  /** It is to move: it handles no more messages, and its state is being stored. */
  SEALING(Duration.ofSeconds(5)),
  /** Its target has been asked to open the record. */
  OFFERING(Duration.ofSeconds(5)),
  /** Its target has the record, and gets the messages that are left. */
  HANDING_OVER(Duration.ofSeconds(10)),
  /** Its target has not taken it: it opens the record again. */
  RESUMING,
  /** It is to end: its state is being stored and its record closed. */
  STOPPING(Duration.ofSeconds(5)),
  /** A later epoch has the record: its messages are to go to the process of that epoch. */
  REPLACED(Duration.ofSeconds(10)),
  /** Its process has ended. */
  OVER;

  private final long limitNanos;

  Phase() {
    limitNanos = RecordKeeper.NEVER;
  }

  Phase(Duration limit) {
    limitNanos = limit.toNanos();
  }

  /** When it ends at the latest if nothing has happened since {@code sinceNanos}. */
  long deadlineNanos(long sinceNanos) {
    return limitNanos == RecordKeeper.NEVER ? limitNanos : sinceNanos + limitNanos;
  }
}
