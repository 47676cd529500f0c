package io.roster.net.client;

import io.roster.core.identity.ProcessName;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.call.CallerFuture;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Addresses a worker by its name. The entry node waits for the worker, and starts one with an id.
 *
 * @param declaredType the alias of a declared worker's type; empty for a worker with an id
 */
record ClientWorkerRef<M>(
    RosterClient client, ProcessName worker, String declaredType, RosterClient.OnFailure onFailure)
    implements WorkerRef<M> {

  @Override
  public String name() {
    return worker.value();
  }

  private ClientTarget target() {
    return new ClientTarget(new Recipient.Global(worker));
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    var call = client.startCall(target(), declaredType, request, timeout);
    return RosterClient.await(client.replyOf(call, onFailure));
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    var call = client.startCall(target(), declaredType, request, timeout);
    if (call.result().getNow(null) instanceof Result.Failure refusal) {
      return CompletableFuture.completedFuture(onFailure.resultOf(refusal));
    }
    var future = new CallerFuture<CallResult<R>>();
    var unused =
        call.result()
            .thenAccept(result -> future.complete(() -> client.replyOf(call, result, onFailure)));
    return future.cancelling(call.cancel());
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return RosterClient.await(client.sendAsync(target(), declaredType, message, timeout));
  }

  @Override
  public String toString() {
    return "worker " + worker;
  }
}
