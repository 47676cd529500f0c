package io.roster.node.fleet.internal;

import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.Encoded;
import io.roster.net.internal.call.CallerFuture;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.node.fleet.internal.shard.Parcel.Kind;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.internal.text.Words;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends to a worker on a shard, for this node and for its clients. Thread-safe.
 *
 * <p>A call is sent again only if a process was killed before the call reached it. A cast first
 * waits until its worker runs, so that its sender learns if the worker cannot start. A worker's
 * cast does not, because its receiver's start may be waiting for that worker.
 */
record RoutedRef<M>(ShardHost host, Parcels.Address to) implements WorkerRef<M>, WorkerRoute {

  /** Longer timeouts would overflow. */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

  private static final Duration STOP_WAIT = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private ProcessSystem system() {
    return host.runtime.system;
  }

  @Override
  public String name() {
    return to.worker().value();
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> build, Duration timeout) {
    long startNanos = System.nanoTime();
    CallResult<R> result = callAndWait(build, timeout, startNanos);
    onCallEnded(System.nanoTime() - startNanos, result);
    return result;
  }

  private <R> CallResult<R> callAndWait(
      Function<ReplyTo<R>, ? extends M> build, Duration timeout, long startNanos) {
    for (Duration rest = timeout; ; ) {
      Request request = Request.of(system()).within(rest);
      Pid caller = request.from();
      if (caller.serial() != 0 && caller.equals(host.addresses.processOf(to.worker()))) {
        return CallResult.failed(new CallFailure.CallingSelf(caller));
      }
      host.parcels.call(to, Kind.MESSAGE, request, build.apply(ReplyTo.of(system(), request)));
      Outcome outcome = request.awaitDeadline(rest);
      if (!hasMissed(outcome)) {
        return CallResult.of(outcome);
      }
      rest = timeout.minusNanos(System.nanoTime() - startNanos);
      if (!rest.isPositive()) {
        return CallResult.of(outcome);
      }
    }
  }

  private static boolean hasMissed(Outcome outcome) {
    return outcome instanceof Outcome.ServerEnded(Pid _, ExitReason.NoProcess());
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> build, Duration timeout) {
    Request request = Request.of(system());
    Object message;
    try {
      message = host.runtime.ports.messages().isolate(build.apply(ReplyTo.of(system(), request)));
    } catch (RuntimeException | Error e) {
      request.cancel(); // releases its alias
      throw e;
    }
    var call = new Pending<R>(request, message, Comparators.min(timeout, TIMEOUT_MAX));
    Optional<CallFailure> refusal = host.pending.add(call);
    if (refusal.isPresent()) {
      request.cancel();
      CallResult<R> refused = CallResult.failed(refusal.get());
      onCallEnded(System.nanoTime() - call.startNanos, refused);
      return CompletableFuture.completedFuture(refused);
    }
    call.attempt(request);
    return call.future.cancelling(() -> call.accept(new CallFailure.Cancelled()));
  }

  /** A call for which no thread waits. It accepts a failure that ends it early. */
  private final class Pending<R> implements Consumer<CallFailure> {
    private final CallerFuture<CallResult<R>> future = new CallerFuture<>();
    private final long startNanos = System.nanoTime();
    private final Object message;
    private final Duration timeout;
    private volatile Request current;

    Pending(Request request, Object message, Duration timeout) {
      this.message = message;
      this.timeout = timeout;
      current = request;
    }

    private Duration rest() {
      return Comparators.max(timeout, Duration.ZERO).minusNanos(System.nanoTime() - startNanos);
    }

    void attempt(Request request) {
      current = request;
      request.expiringAfter(rest()).whenDone(outcome -> onOutcome(request, outcome));
      host.parcels.call(to, Kind.MESSAGE, request, message);
    }

    private void onOutcome(Request request, Outcome outcome) {
      if (hasMissed(outcome) && rest().isPositive()) {
        host.runtime.part.execute(() -> attempt(request.again()));
      } else {
        finish(
            CallResult.of(
                outcome instanceof Outcome.TimedOut ? new Outcome.TimedOut(timeout) : outcome));
      }
    }

    @Override
    public void accept(CallFailure failure) {
      finish(CallResult.failed(failure));
      current.cancel();
    }

    private void finish(CallResult<R> result) {
      if (host.pending.remove(this)) {
        onCallEnded(System.nanoTime() - startNanos, result);
        future.complete(() -> result);
      }
    }
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    if (runningProcess().isEmpty()) {
      Optional<CallFailure> refusal = mayCastUnstarted() ? refusalOfStart() : awaitStart(timeout);
      if (refusal.isPresent()) {
        return CallResult.failed(refusal.get());
      }
    }
    MessageCodec codec = host.runtime.ports.messages();
    var taken = new Signal.Message(codec.isolate(message)).withTrace(system().tracing().current());
    Optional<Executor> held = system().sendsThrough();
    Optional<CallFailure> failure;
    if (held.isEmpty()) {
      failure = send(taken);
    } else {
      // The sender does not learn the result of a delayed send, so this predicts it.
      failure =
          isHere()
              ? Optional.empty()
              : codec
                  .refusalOf(message, host.runtime.messageBytesMax, _ -> true)
                  .map(CallFailure::of);
      if (failure.isEmpty()) {
        held.get().execute(() -> send(taken).ifPresent(it -> host.parcels.warn(to.worker(), it)));
      }
    }
    return failure.isPresent()
        ? CallResult.failed(failure.get())
        : new CallResult.Replied<>(new SendResult.Delivered());
  }

  /** Without a node or a declaration there is no start to wait for, and a wake finds the reason. */
  private boolean mayCastUnstarted() {
    return ProcessRuntime.of(system()).isInWorker()
        && host.unplaced(to.shard()).isEmpty()
        && (!to.shard().isDeclared()
            || host.node.directory.find(to.shard()).filter(this::hasType).isPresent());
  }

  private boolean hasType(Header shard) {
    return to.type().isEmpty() || to.type().equals(shard.type());
  }

  /** What is known to keep the worker from starting, without running its code. */
  private Optional<CallFailure> refusalOfStart() {
    return host.refusal(to.worker())
        .or(
            () ->
                Optional.ofNullable(host.runtime.types.get(to.shard().name()))
                    .filter(type -> type.hasIdsMax() && !to.shard().isDeclared())
                    .flatMap(type -> host.idLimits.refusal(type, to.worker())))
        .map(reason -> Shard.cannotStart(to.worker(), reason));
  }

  private Optional<CallFailure> awaitStart(Duration timeout) {
    return await(wake(timeout)) instanceof CallResult.Failed<Pid>(CallFailure failure)
        ? Optional.of(failure)
        : Optional.empty();
  }

  private boolean isHere() {
    return host.router.target(to.shard()).filter(it -> !it.isOwnedBy(system().node())).isEmpty();
  }

  static CallResult<Pid> await(CompletableFuture<CallResult<Pid>> located) {
    try {
      return located.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CallResult.failed(new CallFailure.NotSent("interrupted"));
    } catch (ExecutionException e) {
      throw new IllegalStateException("invariant: every lookup has a result", e);
    }
  }

  /** The process of the right type on the shard's owner, if this node knows one. */
  Optional<Pid> runningProcess() {
    return host.router
        .target(to.shard())
        .filter(this::hasType)
        .flatMap(
            lease ->
                host.names.table.whereis(to.worker()).filter(pid -> lease.isOwnedBy(pid.node())))
        .filter(host.runtime::isReachable);
  }

  @Override
  public CompletableFuture<CallResult<Pid>> wake(Duration timeout) {
    return locate(Optional.empty(), timeout);
  }

  /** See {@code Fleet.locate}. */
  CompletableFuture<CallResult<Pid>> locate(Optional<Pid> gone, Duration timeout) {
    Optional<Pid> known = runningProcess().filter(pid -> !gone.equals(Optional.of(pid)));
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(new CallResult.Replied<>(known.get()));
    }
    var located = new CompletableFuture<CallResult<Pid>>();
    ask(located, Comparators.min(timeout, TIMEOUT_MAX), System.nanoTime());
    return located;
  }

  /** A wake does nothing twice, so it follows an owner that has failed. */
  private void ask(CompletableFuture<CallResult<Pid>> located, Duration timeout, long startNanos) {
    Duration rest = timeout.minusNanos(System.nanoTime() - startNanos);
    Request request = Request.of(system()).expiringAfter(rest);
    request.whenDone(
        outcome -> {
          switch (outcome) {
            case Outcome.Refused(SendResult.ConnectionLost _) ->
                host.runtime.part.execute(() -> ask(located, timeout, startNanos));
            case Outcome.TimedOut _ ->
                located.complete(
                    CallResult.failed(
                        new CallFailure.NotSent(
                            "%s did not run within %d ms".formatted(this, timeout.toMillis()))));
            default -> located.complete(CallResult.of(outcome));
          }
        });
    host.parcels.call(to, Kind.WAKE, request, Parcels.NO_BODY);
  }

  /**
   * Deletes the id. Waits briefly for its owner to confirm that, and follows an owner that fails
   * meanwhile. A later repeat could delete what the caller has written since.
   *
   * @throws IllegalStateException if the stop is refused
   */
  void stop(Kind kind) {
    // After a purge, an import inserts the id. It would find the old row, which would then go.
    Duration patience = kind == Kind.PURGE ? STOP_TIMEOUT : STOP_WAIT;
    long startNanos = System.nanoTime();
    while (true) {
      Request request = Request.of(system()).expiringAfter(STOP_TIMEOUT);
      boolean isOwn =
          request.from().serial() != 0
              && request.from().equals(host.addresses.processOf(to.worker()));
      var done = new CompletableFuture<Outcome>();
      request.whenDone(done::complete);
      host.parcels.call(to, kind, request, Parcels.NO_BODY);
      Duration rest = isOwn ? Duration.ZERO : patience.minusNanos(System.nanoTime() - startNanos);
      Outcome outcome =
          Waits.await(
              done,
              rest,
              kind == Kind.PURGE ? new Outcome.TimedOut(patience) : new Outcome.Replied(null));
      if (!(outcome instanceof Outcome.Refused(SendResult.ConnectionLost _))) {
        if (CallResult.of(outcome) instanceof CallResult.Failed<?>(CallFailure failure)) {
          throw new IllegalStateException("cannot stop " + this + ": " + Words.of(failure));
        }
        return;
      }
    }
  }

  @Override
  public void call(Request request, Encoded message) {
    host.parcels.call(to, Kind.MESSAGE, request, message);
  }

  @Override
  public void onCallEnded(long nanos, CallResult<?> result) {
    host.callerMeter.onEnded(to, nanos, result);
  }

  @Override
  public Optional<CallFailure> send(Signal.Message message) {
    return host.parcels.cast(to, message);
  }

  @Override
  public String toString() {
    return "worker " + to.worker();
  }
}
