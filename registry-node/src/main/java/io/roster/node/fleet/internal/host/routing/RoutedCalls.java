package io.roster.node.fleet.internal.host.routing;

import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.call.CallerFuture;
import io.roster.node.fleet.internal.activation.HeldOutput;
import io.roster.node.fleet.internal.activation.ShardEnvelope.Kind;
import io.roster.node.fleet.internal.codec.MessageCodec;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls workers. A call is sent again only if a process was killed before the call reached it, and
 * its thread waits, and so has sent nothing later. Thread-safe.
 */
public final class RoutedCalls {

  /** Longer timeouts would overflow. */
  static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

  /** Limits the calls for which no thread waits. */
  private static final int PENDING_MAX = 65_536;

  private final ProcessSystem system;
  private final Envelopes envelopes;
  private final WorkerLocator locator;
  private final MessageCodec codec;
  private final CallerMeter meter;
  private final Set<Pending<?>> pending = ConcurrentHashMap.newKeySet();
  private final Semaphore capacity = new Semaphore(PENDING_MAX);
  private volatile @Nullable String closedBecause;

  public RoutedCalls(
      ProcessSystem system,
      Envelopes envelopes,
      WorkerLocator locator,
      MessageCodec codec,
      CallerMeter meter) {
    this.system = system;
    this.envelopes = envelopes;
    this.locator = locator;
    this.codec = codec;
    this.meter = meter;
  }

  <R> CallResult<R> call(Envelopes.Address to, Function<ReplyTo<R>, ?> build, Duration timeout) {
    long startNanos = System.nanoTime();
    CallResult<R> result = callAndWait(to, build, timeout, startNanos);
    meter.onEnded(to, System.nanoTime() - startNanos, result);
    return result;
  }

  private <R> CallResult<R> callAndWait(
      Envelopes.Address to, Function<ReplyTo<R>, ?> build, Duration timeout, long startNanos) {
    for (Duration rest = timeout; ; ) {
      Request request = Request.of(system).within(rest);
      Pid caller = request.from();
      if (caller.serial() != 0 && caller.equals(envelopes.processOf(to.worker()))) {
        return CallResult.failed(new CallFailure.CallingSelf(caller));
      }
      Object message = build.apply(ReplyTo.of(system, request));
      Optional<CallFailure> invalid = refusalOf(to, message);
      if (invalid.isEmpty()) {
        invalid = awaitCasts(to, rest);
      }
      if (invalid.isPresent()) {
        request.cancel();
        return CallResult.failed(invalid.get());
      }
      envelopes.call(to, Kind.MESSAGE, request, message);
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

  /** A message for another node needs no search, because its encoding refuses the same. */
  private Optional<CallFailure> refusalOf(Envelopes.Address to, Object message) {
    return locator.isHere(to) ? codec.refusalOfLocal(message) : Optional.empty();
  }

  /**
   * A worker's call must not overtake the casts of its earlier handlers, which wait for a write.
   */
  private Optional<CallFailure> awaitCasts(Envelopes.Address to, Duration timeout) {
    return system.sendsThrough().orElse(null) instanceof HeldOutput output
            && !output.awaitCasts(to.worker(), timeout)
        ? Optional.of(
            new CallFailure.NotSent(
                "an earlier cast to worker %s still waits for its sender's state to be stored"
                    .formatted(to.worker())))
        : Optional.empty();
  }

  private static boolean hasMissed(Outcome outcome) {
    return outcome instanceof Outcome.ServerEnded(Pid _, ExitReason.NoProcess());
  }

  <R> CompletableFuture<CallResult<R>> callAsync(
      Envelopes.Address to, Function<ReplyTo<R>, ?> build, Duration timeout) {
    Request request = Request.of(system);
    Object message;
    try {
      message = codec.isolate(build.apply(ReplyTo.of(system, request)));
    } catch (RuntimeException | Error e) {
      request.cancel(); // releases its alias
      throw e;
    }
    var call = new Pending<R>(to, request, message, Comparators.min(timeout, TIMEOUT_MAX));
    Optional<CallFailure> refusal =
        refusalOf(to, message).or(() -> awaitCasts(to, timeout)).or(() -> add(call));
    if (refusal.isPresent()) {
      request.cancel();
      CallResult<R> refused = CallResult.failed(refusal.get());
      meter.onEnded(to, System.nanoTime() - call.startNanos, refused);
      return CompletableFuture.completedFuture(refused);
    }
    call.send();
    return call.future.cancelling(() -> call.fail(new CallFailure.Cancelled()));
  }

  /** Adds a pending call, or returns why it must not be sent. */
  private Optional<CallFailure> add(Pending<?> call) {
    if (!capacity.tryAcquire()) {
      return Optional.of(new CallFailure.Overloaded(null, PENDING_MAX));
    }
    pending.add(call);
    String reason = closedBecause;
    return reason != null && remove(call)
        ? Optional.of(new CallFailure.NotSent(reason))
        : Optional.empty();
  }

  /** Returns false if the call has ended already. */
  private boolean remove(Pending<?> call) {
    boolean wasPending = pending.remove(call);
    if (wasPending) {
      capacity.release();
    }
    return wasPending;
  }

  /** A call for which no thread waits. */
  private final class Pending<R> {
    private final CallerFuture<CallResult<R>> future = new CallerFuture<>();
    private final long startNanos = System.nanoTime();
    private final Envelopes.Address to;
    private final Object message;
    private final Duration timeout;
    private final Request request;

    Pending(Envelopes.Address to, Request request, Object message, Duration timeout) {
      this.to = to;
      this.message = message;
      this.timeout = timeout;
      this.request = request;
    }

    private Duration rest() {
      return Comparators.max(timeout, Duration.ZERO).minusNanos(System.nanoTime() - startNanos);
    }

    void send() {
      request.expiringAfter(rest()).whenDone(this::onOutcome);
      envelopes.call(to, Kind.MESSAGE, request, message);
    }

    private void onOutcome(Outcome outcome) {
      finish(
          CallResult.of(
              outcome instanceof Outcome.TimedOut ? new Outcome.TimedOut(timeout) : outcome));
    }

    void fail(CallFailure failure) {
      finish(CallResult.failed(failure));
      request.cancel();
    }

    private void finish(CallResult<R> result) {
      if (remove(this)) {
        meter.onEnded(to, System.nanoTime() - startNanos, result);
        future.complete(() -> result);
      }
    }
  }

  /** Sends the call of a client, which reports its end to {@link #onForwardedEnded}. */
  void forward(Envelopes.Address to, Request request, Object message) {
    envelopes.call(to, Kind.MESSAGE, request, message);
  }

  void onForwardedEnded(Envelopes.Address to, long nanos, CallResult<?> result) {
    meter.onEnded(to, nanos, result);
  }

  /** Fails the calls for which no thread waits. */
  public void close(String reason) {
    closedBecause = reason;
    pending.forEach(call -> call.fail(new CallFailure.Unknown(reason)));
  }
}
