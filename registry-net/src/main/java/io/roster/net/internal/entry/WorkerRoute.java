package io.roster.net.internal.entry;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.Signal;
import io.roster.net.codec.Encoded;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the messages of clients to one worker by its name, in order. Thread-safe and non-blocking.
 */
public interface WorkerRoute {

  /** Sends a request that has a deadline. The message is decoded or {@link Encoded}. */
  void call(Request request, Object message);

  /** False if the worker is known to belong to another node. */
  boolean mayRunHere();

  /** Measures a call that has taken so long on this node. */
  void onCallEnded(long nanos, CallResult<?> result);

  /** Completes when the worker runs or cannot start, so that a cast can report that. */
  CompletableFuture<CallResult<Pid>> wake(Duration budget);

  /** Sends a cast. Returns the failure, if there is one at once. */
  Optional<CallFailure> send(Signal.Message message);
}
