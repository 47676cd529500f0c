package io.roster.net.client;

import io.roster.core.process.SendResult;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.function.Function;

/** Addresses a worker by its name. The entry node starts the worker and waits for it. */
record ClientWorkerRef<M>(RosterClient client, String name) implements WorkerRef<M> {

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return client.call(ClientTarget.global(name), request, timeout);
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return client.send(ClientTarget.global(name), message, timeout);
  }

  @Override
  public String toString() {
    return "worker " + name;
  }
}
