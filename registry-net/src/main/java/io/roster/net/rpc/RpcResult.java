package io.roster.net.rpc;

import io.roster.core.identity.NodeName;
import io.roster.core.signal.ExitReason;
import java.time.Duration;

/** The result of a remote call or start. */
public sealed interface RpcResult<R> {

  record Returned<R>(R value) implements RpcResult<R> {}

  /** The function threw an exception of the class named {@code type}. */
  record Raised<R>(String type, String message, String stackTrace) implements RpcResult<R> {}

  /** Its process exited, was killed or did not start, or the result could not be delivered. */
  record Exited<R>(ExitReason reason) implements RpcResult<R> {}

  /** No reply arrived in time. The function may still run. */
  record TimedOut<R>(Duration waited) implements RpcResult<R> {}

  /** There is no link to the node, or it closed. The function may have run. */
  record NodeDown<R>(NodeName node) implements RpcResult<R> {}

  /** Nothing ran: the name is unknown, the argument is invalid, or the node is overloaded. */
  record Refused<R>(String reason) implements RpcResult<R> {}

  /** Returns the value, or throws {@link IllegalStateException} with the outcome. */
  default R orElseThrow() {
    if (this instanceof Returned<R>(R value)) {
      return value;
    }
    throw new IllegalStateException("expected a result, got: " + this);
  }
}
