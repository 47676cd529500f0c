package io.roster.worker;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;

/**
 * A server with a state and a handler, which the cluster runs under a name. Declare its {@link
 * WorkerType}, and call it through {@link Workers#worker}.
 *
 * <p>Any {@link GenServer} can be a worker. This interface only replaces {@code init} with an
 * initial state.
 *
 * @param <S> the state, preferably an immutable record
 * @param <M> the messages, preferably a sealed interface of records
 */
public interface Worker<S, M> extends GenServer<S, M> {

  /** The state of a worker that has none stored. */
  S initialState();

  @Override
  default Init<S> init(ProcessContext self) throws Exception {
    return Init.ok(initialState());
  }
}
