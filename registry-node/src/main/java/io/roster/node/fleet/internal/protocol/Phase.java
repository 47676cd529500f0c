package io.roster.node.fleet.internal.protocol;

import io.roster.core.machine.Machine;
import java.time.Duration;

/** The phases of a worker process, with timeouts. {@code docs/FLEET.md} describes each. */
public enum Phase {
  OPENING,
  UNREACHABLE,
  LOADING,
  NAMING,
  CATCHING_UP(Duration.ofSeconds(2)),
  RUNNING,
  /** Messages that were sent before the name was released arrive within this time. */
  IDLE(Duration.ofSeconds(2)),
  FLUSHING(Duration.ofSeconds(5)),
  OFFERING(Duration.ofSeconds(5)),
  HANDING_OVER(Duration.ofSeconds(10)),
  RESUMING,
  STOPPING(Duration.ofSeconds(5)),
  REPLACED(Duration.ofSeconds(10)),
  EXITED;

  private final long timeoutNanos;

  Phase() {
    timeoutNanos = Machine.NEVER;
  }

  Phase(Duration timeout) {
    timeoutNanos = timeout.toNanos();
  }

  /** Whether changes of the state are written as the worker's durability requires. */
  boolean mayWrite() {
    return this == NAMING || this == CATCHING_UP || isServing();
  }

  /** Whether the server handles messages. */
  boolean isServing() {
    return this == RUNNING || this == IDLE;
  }

  long deadlineNanos(long sinceNanos) {
    return timeoutNanos == Machine.NEVER ? timeoutNanos : sinceNanos + timeoutNanos;
  }
}
