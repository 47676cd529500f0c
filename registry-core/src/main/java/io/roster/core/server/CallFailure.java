package io.roster.core.server;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Why a call has no reply. {@link #certainlyNotRun} tells whether a retry is safe.
 *
 * <p>If a reply is too large, is dropped under overload, or cannot be encoded or decoded, the call
 * has run. It fails at once as {@code ServerDown} with {@code Crashed}, or in a client also as
 * {@code Unknown}.
 */
public sealed interface CallFailure {
  /** No process is registered under the name. */
  record NoSuchName(ProcessName name) implements CallFailure {}

  /**
   * The server exited before it replied, or did not exist.
   *
   * @param server null in a client outside the cluster
   * @param reason a client gets {@code NoProcess}, {@code StateUnreachable}, or any other reason as
   *     the text of a {@code Crashed}
   */
  record ServerDown(@Nullable Destination server, ExitReason reason) implements CallFailure {}

  /** There is no connection to the server's node, or it broke during the call. */
  record ConnectionLost(NodeName node) implements CallFailure {}

  /** No reply arrived in time. A late reply is dropped. */
  record TimedOut(Duration waited) implements CallFailure {}

  /**
   * The server's mailbox, or a buffer on the way to it, is full.
   *
   * @param server null in a client outside the cluster
   * @param queued messages in the mailbox, or bytes in the buffer
   */
  record Overloaded(@Nullable Destination server, long queued) implements CallFailure {}

  /** The request exceeds the maximum message size. */
  record TooLarge(long bytes, long bytesMax) implements CallFailure {}

  /**
   * The sender cannot encode the request, or the receiving node or server does not accept its type.
   */
  record NotEncodable(String detail) implements CallFailure {}

  /** A server called itself, which would deadlock. */
  record CallingSelf(Pid self) implements CallFailure {}

  /** The caller cancelled the call. */
  record Cancelled() implements CallFailure {}

  /** A client reached no node, there is no link to the server's node, or a worker did not start. */
  record NotSent(String detail) implements CallFailure {}

  /**
   * A client sent the request, but then timed out, lost a connection or could not read the reply.
   */
  record Unknown(String detail) implements CallFailure {}

  /** Whether the request certainly did not run. If false, it may have run or may still run. */
  default boolean certainlyNotRun() {
    return switch (this) {
      case NoSuchName noSuchName -> true;
      case Overloaded overloaded -> true;
      case TooLarge tooLarge -> true;
      case NotEncodable notEncodable -> true;
      case CallingSelf callingSelf -> true;
      case NotSent notSent -> true;
      case ServerDown(var server, ExitReason reason) ->
          reason instanceof ExitReason.NoProcess || reason instanceof ExitReason.StateUnreachable;
      case ConnectionLost lost -> false;
      case TimedOut timedOut -> false;
      case Cancelled cancelled -> false;
      case Unknown unknown -> false;
    };
  }

  /** The failure of a call whose request was refused. */
  static CallFailure of(SendResult refusal) {
    return switch (refusal) {
      case SendResult.NoSuchProcess(var to) -> new ServerDown(to, ExitReason.noProcess());
      case SendResult.ConnectionLost(var node) -> new ConnectionLost(node);
      case SendResult.Overloaded(var to, long queued) -> new Overloaded(to, queued);
      case SendResult.TooLarge(long bytes, long bytesMax) -> new TooLarge(bytes, bytesMax);
      case SendResult.NotEncodable(String detail) -> new NotEncodable(detail);
      case SendResult.Delivered() ->
          throw new IllegalArgumentException("expected a refusal, got: " + refusal);
    };
  }
}
