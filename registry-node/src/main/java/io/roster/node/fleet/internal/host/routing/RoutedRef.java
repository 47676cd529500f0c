package io.roster.node.fleet.internal.host.routing;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.Signal;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A reference to a worker on a shard, for this node and for its clients. Thread-safe. */
public record RoutedRef<M>(
    Envelopes.Address to, RoutedCalls calls, RoutedCasts casts, WorkerLocator locator)
    implements WorkerRef<M>, WorkerRoute {

  @Override
  public String name() {
    return to.worker().value();
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> build, Duration timeout) {
    return calls.call(to, build, timeout);
  }

  @Override
  public void call(Request request, Object message) {
    calls.forward(to, request, message);
  }

  @Override
  public boolean mayRunHere() {
    return locator.isHere(to);
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> build, Duration timeout) {
    return calls.callAsync(to, build, timeout);
  }

  @Override
  public void onCallEnded(long nanos, CallResult<?> result) {
    calls.onForwardedEnded(to, nanos, result);
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return casts.cast(to, message, timeout);
  }

  @Override
  public Optional<CallFailure> send(Signal.Message message) {
    return casts.send(to, message);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> wake(Duration timeout) {
    return locator.wake(to, timeout);
  }

  @Override
  public String toString() {
    return "worker " + to.worker();
  }
}
