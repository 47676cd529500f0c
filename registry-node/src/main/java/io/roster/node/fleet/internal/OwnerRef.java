package io.roster.node.fleet.internal;

import io.roster.core.identity.ProcessName;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.function.Function;

/** A reference to the owner of a name that is not a worker's. */
public record OwnerRef<M>(String name, ServerRef<M> owner) implements WorkerRef<M> {
  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return owner.call(request, timeout);
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return switch (owner.cast(message)) {
      case SendResult.Delivered delivered -> new CallResult.Replied<>(delivered);
      case SendResult.NoSuchProcess _ ->
          CallResult.failed(new CallFailure.NoSuchName(new ProcessName(name)));
      case SendResult refusal -> CallResult.failed(CallFailure.of(refusal));
    };
  }
}
