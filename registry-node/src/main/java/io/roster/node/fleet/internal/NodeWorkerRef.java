package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.Fleet;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends from a node to a worker, or to any other owner of a global name, on the caller's thread.
 */
public record NodeWorkerRef<M>(ProcessSystem system, Fleet fleet, ProcessName worker)
    implements WorkerRef<M> {

  @Override
  public String name() {
    return worker.value();
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return deliver(timeout, (server, remaining) -> server.call(request, remaining));
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    return deliver(
        timeout,
        (server, _) -> {
          SendResult sent = server.cast(message);
          return sent instanceof SendResult.Delivered delivered
              ? new CallResult.Replied<>(delivered)
              : CallResult.failed(CallFailure.of(sent));
        });
  }

  /** Tries the next process only if the last one had exited before the message arrived. */
  private <R> CallResult<R> deliver(
      Duration timeout, BiFunction<ServerRef<M>, Duration, CallResult<R>> send) {
    long startNanos = System.nanoTime();
    Supplier<Duration> remaining = () -> timeout.minusNanos(System.nanoTime() - startNanos);
    Optional<Pid> gone = Optional.empty();
    while (true) {
      CallResult<Pid> located = await(fleet.locate(worker, gone, remaining.get()));
      if (located instanceof CallResult.Failed<Pid>(CallFailure failure)) {
        return CallResult.failed(failure);
      }
      Pid pid = located.orElseThrow();
      CallResult<R> result = send.apply(ServerRef.of(system, pid), remaining.get());
      if (!(result
              instanceof CallResult.Failed<R>(CallFailure.ServerDown(_, ExitReason.NoProcess()))
          && remaining.get().isPositive())) {
        return result;
      }
      gone = Optional.of(pid);
    }
  }

  private static CallResult<Pid> await(CompletableFuture<CallResult<Pid>> located) {
    try {
      return located.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CallResult.failed(new CallFailure.NotSent("interrupted"));
    } catch (ExecutionException e) {
      throw new IllegalStateException("invariant: every lookup has a result", e);
    }
  }

  @Override
  public String toString() {
    return "worker " + worker;
  }
}
