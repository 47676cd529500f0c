package io.roster.core.server;

import io.roster.core.internal.hook.Strays;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import io.roster.core.signal.ExitReason;

/**
 * A process with a state and a message handler. Its methods are called one at a time and may block.
 * An idle server holds no thread.
 *
 * <p>Use a new instance for each start. An exception from any method crashes the server.
 *
 * @param <S> the state, preferably an immutable record
 * @param <M> the messages, preferably a sealed interface of records; a request carries a {@link
 *     ReplyTo}
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/gen_server.html">gen_server</a>
 */
public interface GenServer<S, M> extends Startable<ServerRef<M>> {

  /**
   * Creates the initial state. The name is already registered, and the starter waits for the
   * result.
   */
  Init<S> init(ProcessContext self) throws Exception;

  Next<S> handle(M message, S state) throws Exception;

  /**
   * Handles monitors, trapped exits, timeouts and messages of other types. The default reports them
   * and continues. It fails a call of another type with {@link CallFailure.NotEncodable}.
   */
  default Next<S> handleSignal(ServerSignal signal, S state) throws Exception {
    Strays.onDefault();
    return Next.unhandled(state);
  }

  /**
   * Cleans up when the server stops or crashes, or when it traps its parent's exit. Not called
   * after a kill or an untrapped exit signal. An exception replaces the exit reason.
   */
  default void terminate(ExitReason reason, S state) throws Exception {}

  @Override
  default PendingStart<ServerRef<M>> begin(ProcessSystem system, StartOptions options) {
    return ServerReactor.begin(this, system, options);
  }
}
