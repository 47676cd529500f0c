package io.roster.net.rpc;

import io.roster.core.identity.NodeName;
import io.roster.core.signal.ExitReason;
import java.time.Duration;

/**
 * The outcome of a remote call or start.
 *
 * @param <R> the result
 */
public sealed interface RpcResult<R> {

  /** The function returned {@code value}. */
  record Returned<R>(R value) implements RpcResult<R> {}

  /** The function threw an exception of the class named {@code type}. */
  record Raised<R>(String type, String message, String stackTrace) implements RpcResult<R> {}

  /** Its process exited, was killed or did not start, or the result could not be delivered. */
  record Exited<R>(ExitReason reason) implements RpcResult<R> {}

  /** No answer came in time. The function may still run. */
  record TimedOut<R>(Duration waited) implements RpcResult<R> {}

  /** There is no link to the node, or it ended. The function may have run. */
  record NodeDown<R>(NodeName node) implements RpcResult<R> {}

  /**
   * Nothing ran: the name is not registered there, the argument does not fit, or the node is
   * overloaded.
   */
  record Refused<R>(String reason) implements RpcResult<R> {}

  /** Returns the value, or throws {@link IllegalStateException} with the outcome. */
  default R orElseThrow() {
    if (this instanceof Returned<R>(R value)) {
      return value;
    }
    throw new IllegalStateException("expected a result, got: " + this);
  }
}
