package io.roster.junit;

import io.roster.core.process.SendResult;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Chooses the sending node for each message. */
record AnyNodeWorkerRef<M>(String name, Supplier<WorkerRef<M>> onNode) implements WorkerRef<M> {

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return onNode.get().call(request, timeout);
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return onNode.get().callAsync(request, timeout);
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return onNode.get().cast(message, timeout);
  }

  @Override
  public String toString() {
    return "worker " + name;
  }
}
