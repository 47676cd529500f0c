package io.roster.worker;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;

/**
 * A server with a state and a handler, which the cluster runs under a name. Declare its {@link
 * WorkerType}, and call it through {@link Workers#worker}.
 *
 * <p>If a handler throws, only its message fails. The worker continues in a new process, with a new
 * instance of this class, the last good state and the remaining messages.
 *
 * <p>Any {@link GenServer} can be a worker. This interface replaces {@code init} with an initial
 * state and {@link #onStart}.
 *
 * @param <S> the state, preferably an immutable record
 * @param <M> the messages, preferably a sealed interface of records
 */
public interface Worker<S, M> extends GenServer<S, M> {

  /** The state of a worker that has none stored. */
  S initialState();

  /**
   * Runs before the first message of each process: at the first start, and after a move, a
   * passivation or a failure. Timers and subscriptions end with the process, so create them here.
   * An exception fails the start.
   *
   * @param worker the same context that the factory got
   * @param state the stored state, or else the initial one
   */
  default void onStart(WorkerContext worker, S state) throws Exception {}

  @Override
  default Init<S> init(ProcessContext self) throws Exception {
    return Init.ok(initialState());
  }
}
