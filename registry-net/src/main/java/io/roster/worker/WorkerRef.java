package io.roster.worker;

import io.roster.core.process.SendResult;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import java.time.Duration;
import java.util.function.Function;

/**
 * A reference to a worker, wherever it runs. Thread-safe, cheap, and valid across moves and
 * restarts.
 *
 * <p>Every method waits while the worker starts. Messages of one thread keep their order. A message
 * is never sent twice: if the worker's node fails during a call, the call fails, and {@link
 * io.roster.core.server.CallFailure#certainlyNotRun} tells whether a retry is safe.
 *
 * @param <M> the worker's messages
 */
public interface WorkerRef<M> {

  /** The worker's global name, such as {@code cart/ada}. */
  String name();

  /**
   * Sends a request and returns the reply, waiting at most five seconds.
   *
   * <p>Java infers {@code R} from a constructor reference, as in {@code call(Total::new)}, or from
   * the variable that receives the result, as in {@code int n = cart.call(reply -> new Add("book",
   * 1, reply))}.
   *
   * @throws io.roster.core.server.CallException if there is no reply
   */
  default <R> R call(Function<ReplyTo<R>, ? extends M> request) {
    return call(request, ServerRef.DEFAULT_TIMEOUT).orElseThrow();
  }

  /** Sends a request and returns the reply or the failure. */
  <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout);

  /**
   * Sends a message without waiting for the handler. Delivery is at most once.
   *
   * @throws io.roster.core.server.CallException if it could not be sent within five seconds
   */
  default void cast(M message) {
    var _ = cast(message, ServerRef.DEFAULT_TIMEOUT).orElseThrow();
  }

  /** Like {@link #cast(Object)}, but returns a failure instead of throwing it. */
  CallResult<SendResult.Delivered> cast(M message, Duration timeout);
}
