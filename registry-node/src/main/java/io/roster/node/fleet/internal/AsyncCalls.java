package io.roster.node.fleet.internal;

import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.Request;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.call.CallerFuture;
import io.roster.net.internal.call.SendOrder;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls of this node to workers for which no thread waits. Thread-safe and non-blocking. */
final class AsyncCalls {
  private static final int PENDING_MAX = 65_536;

  /** Longer timeouts would overflow. */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

  private final FleetContext fleet;
  private final SendOrder<ProcessName> order;
  private final Semaphore capacity = new Semaphore(PENDING_MAX);
  private final Set<Call<?>> pending = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  AsyncCalls(FleetContext fleet) {
    this.fleet = fleet;
    order = new SendOrder<>(fleet.part);
  }

  <R> CompletableFuture<CallResult<R>> start(
      NodeWorkerRef<?> to, Function<ReplyTo<R>, ?> build, Duration timeout) {
    Request request = Request.of(fleet.system);
    Object message;
    try {
      message = fleet.ports.messages().isolate(build.apply(ReplyTo.of(fleet.system, request)));
    } catch (RuntimeException | Error e) {
      request.cancel(); // releases its alias
      throw e;
    }
    if (!capacity.tryAcquire()) {
      request.cancel();
      return CompletableFuture.completedFuture(
          CallResult.failed(new CallFailure.Overloaded(null, PENDING_MAX)));
    }
    var call = new Call<R>(to, request, message, Comparators.min(timeout, TIMEOUT_MAX));
    pending.add(call);
    if (isClosed) {
      call.onClose();
    } else {
      call.attempt(request, Optional.empty());
    }
    return call.future.cancelling(() -> call.fail(new CallFailure.Cancelled()));
  }

  boolean isNonePending(ProcessName worker) {
    return order.isEmpty(worker);
  }

  /** Completes when a message for {@code pid} cannot overtake an earlier call. */
  CompletableFuture<CallResult<Pid>> afterEarlier(ProcessName worker, Pid pid, Duration timeout) {
    var turn = new CompletableFuture<CallResult<Pid>>();
    var ticket = order.add(worker);
    var _ = turn.whenComplete((_, _) -> ticket.close());
    ticket.send(pid, () -> turn.complete(new CallResult.Replied<>(pid)), true);
    var late = new CallFailure.NotSent("earlier calls to worker " + worker + " were not sent yet");
    return turn.completeOnTimeout(
        CallResult.failed(late), TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  /** Fails all pending and later calls. */
  void close() {
    isClosed = true;
    pending.forEach(Call::onClose);
  }

  /** Tries the next process only if the last one had exited before the message arrived. */
  private final class Call<R> {
    private final CallerFuture<CallResult<R>> future = new CallerFuture<>();
    private final long startNanos = System.nanoTime();
    private final NodeWorkerRef<?> to;
    private final Object message;
    private final Duration timeout;
    private final SendOrder<ProcessName>.Ticket ticket;

    // Guarded by this. Not changed after the call is finished.
    private Request request;
    private @Nullable CompletableFuture<?> lookup;
    private boolean isSent;
    private boolean isFinished;

    Call(NodeWorkerRef<?> to, Request request, Object message, Duration timeout) {
      this.to = to;
      this.request = request;
      this.message = message;
      this.timeout = timeout;
      ticket = order.add(to.worker());
    }

    private Duration remaining() {
      return Comparators.max(timeout, Duration.ZERO).minusNanos(System.nanoTime() - startNanos);
    }

    void attempt(Request current, Optional<Pid> gone) {
      var located = to.locator().locate(to.worker(), gone, remaining());
      synchronized (this) {
        if (isFinished) {
          located.cancel(false);
          return;
        }
        lookup = located;
        var _ = current.expiringAfter(remaining());
      }
      current.whenDone(outcome -> onOutcome(CallResult.of(outcome)));
      boolean isOnCallersThread = gone.isEmpty() && located.isDone();
      var _ =
          located.thenAccept(
              result -> {
                switch (result) {
                  case CallResult.Replied<Pid>(Pid pid) ->
                      ticket.send(pid, () -> send(current, pid), isOnCallersThread);
                  case CallResult.Failed<Pid>(CallFailure failure) -> fail(failure);
                }
              });
    }

    private void send(Request current, Pid pid) {
      synchronized (this) {
        if (isFinished) {
          return;
        }
        isSent = true;
      }
      try {
        var _ = current.send(pid, message);
      } catch (RuntimeException e) {
        fail(new CallFailure.Unknown(e.toString()));
      }
    }

    private void onOutcome(CallResult<R> result) {
      switch (result) {
        case CallResult.Failed<R>(CallFailure.ServerDown(Pid gone, ExitReason.NoProcess()))
            when remaining().isPositive() ->
            retry(gone);
        case CallResult.Failed<R>(CallFailure.TimedOut _) ->
            finish(
                CallResult.failed(new CallFailure.TimedOut(timeout)),
                notSent("%s was not reached within %d ms".formatted(to, timeout.toMillis())));
        default -> finish(result, result);
      }
    }

    private void retry(Pid gone) {
      Request next;
      synchronized (this) {
        if (isFinished) {
          return;
        }
        isSent = false;
        next = request.again();
        request = next;
      }
      ticket.requeue();
      attempt(next, Optional.of(gone));
    }

    void onClose() {
      finish(
          CallResult.failed(new CallFailure.Unknown("node " + fleet.self + " was closed")),
          notSent("node " + fleet.self + " is closed"));
    }

    private CallResult<R> notSent(String reason) {
      return CallResult.failed(new CallFailure.NotSent(reason));
    }

    void fail(CallFailure failure) {
      finish(CallResult.failed(failure), CallResult.failed(failure));
    }

    private void finish(CallResult<R> ifSent, CallResult<R> ifUnsent) {
      CallResult<R> result;
      synchronized (this) {
        if (isFinished) {
          return;
        }
        isFinished = true;
        result = isSent ? ifSent : ifUnsent;
      }
      request.cancel();
      if (lookup != null) {
        lookup.cancel(false);
      }
      ticket.close();
      pending.remove(this);
      capacity.release();
      future.complete(() -> result);
    }
  }
}
