package io.roster.core.server;

import io.roster.core.identity.Named;
import io.roster.core.internal.process.Request;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import org.jspecify.annotations.Nullable;

/** The result of a call: a reply of type {@code R}, or a failure. */
public sealed interface CallResult<R extends @Nullable Object> {

  record Replied<R extends @Nullable Object>(R value) implements CallResult<R> {}

  record Failed<R extends @Nullable Object>(CallFailure failure) implements CallResult<R> {}

  static <R extends @Nullable Object> CallResult<R> failed(CallFailure failure) {
    return new Failed<>(failure);
  }

  /** Returns the reply, or throws a {@link CallException} with the failure. */
  default R orElseThrow() {
    return switch (this) {
      case Replied<R>(R value) -> value;
      case Failed<R>(CallFailure failure) -> throw new CallException(failure);
    };
  }

  /** Internal: public only for the network layer. */
  @SuppressWarnings({"unchecked", "NullAway"}) // the ReplyTo fixed the type of the reply
  static <R extends @Nullable Object> CallResult<R> of(Request.Outcome outcome) {
    return switch (outcome) {
      case Request.Outcome.Replied(Object value) -> new Replied<>((R) value);
      case Request.Outcome.ServerEnded(Named name, ExitReason.NoProcess()) ->
          failed(new CallFailure.NoSuchName(name.name()));
      case Request.Outcome.ServerEnded(var server, ExitReason reason) ->
          failed(new CallFailure.ServerDown(server, reason));
      case Request.Outcome.TimedOut(var waited) -> failed(new CallFailure.TimedOut(waited));
      case Request.Outcome.NotSent refusal -> failed(new CallFailure.NotSent(refusal.detail()));
      case Request.Outcome.Cancelled() -> failed(new CallFailure.Cancelled());
      case Request.Outcome.Refused(SendResult why) -> failed(CallFailure.of(why));
    };
  }
}
