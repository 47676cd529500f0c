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
  public WorkerRef<M> withKey(String key) {
    var _ = onNode.get().withKey(key); // checks it now
    return new AnyNodeWorkerRef<>(name, () -> onNode.get().withKey(key));
  }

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
