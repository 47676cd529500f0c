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
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends from a node to a worker, or to any other owner of a global name. The blocking methods send
 * on the caller's thread.
 */
record NodeWorkerRef<M>(ProcessSystem system, AsyncCalls calls, ProcessName worker, Locator locator)
    implements WorkerRef<M> {

  /** Finds the worker's process, like {@code Fleet.locate}. */
  interface Locator {
    CompletableFuture<CallResult<Pid>> locate(
        ProcessName name, Optional<Pid> gone, Duration timeout);
  }

  @Override
  public String name() {
    return worker.value();
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return deliver(timeout, (server, remaining) -> server.call(request, remaining));
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return calls.start(this, request, timeout);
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
      CallResult<Pid> located = locate(gone, remaining);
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

  /** Also waits until the earlier asynchronous calls are sent. */
  private CallResult<Pid> locate(Optional<Pid> gone, Supplier<Duration> remaining) {
    boolean isFirst = calls.isNonePending(worker);
    CallResult<Pid> located = await(locator.locate(worker, gone, remaining.get()));
    if (isFirst || !(located instanceof CallResult.Replied<Pid>(Pid pid))) {
      return located;
    }
    CallResult<Pid> turn = await(calls.afterEarlier(worker, pid, remaining.get()));
    // The earlier calls may have waited for a new process.
    return turn instanceof CallResult.Failed
        ? turn
        : await(locator.locate(worker, gone, remaining.get()));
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
