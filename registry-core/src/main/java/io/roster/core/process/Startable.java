package io.roster.core.process;

/**
 * A server, supervisor or other process that can be started once.
 *
 * @param <H> the handle that the start returns
 */
@FunctionalInterface
public interface Startable<H> {

  /** Spawns a child of the calling process without waiting for its {@code init}. */
  PendingStart<H> begin(ProcessSystem system, StartOptions options);

  /** Whether this is a supervisor. Supervisors use it to choose the defaults of a child. */
  default boolean isSupervisor() {
    return false;
  }
}
