package io.roster.node.fleet.internal.host.routing;

import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.net.internal.Waits;
import io.roster.node.common.internal.Words;
import io.roster.node.fleet.internal.activation.ShardEnvelope.Kind;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.names.internal.table.WorkerNames;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds, wakes and stops the process of a worker. Thread-safe. */
public record WorkerLocator(
    ProcessSystem system,
    WorkerNames names,
    Envelopes envelopes,
    Router router,
    ShardLinks links,
    Part part) {

  private static final Duration STOP_WAIT = Duration.ofSeconds(2);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /** False if the shard is known to be on another node. */
  boolean isHere(Envelopes.Address to) {
    return router.target(to.shard()).filter(it -> !it.isOwnedBy(system.node())).isEmpty();
  }

  /** The process of the right type on the shard's owner, if this node knows one. */
  Optional<Pid> runningProcess(Envelopes.Address to) {
    return router
        .target(to.shard())
        .filter(to::accepts)
        .flatMap(
            ownership -> names.whereis(to.worker()).filter(pid -> ownership.isOwnedBy(pid.node())))
        .filter(links::isReachable);
  }

  public CompletableFuture<CallResult<Pid>> wake(Envelopes.Address to, Duration timeout) {
    return locate(to, Optional.empty(), timeout);
  }

  /** See {@code Fleet.locate}. */
  public CompletableFuture<CallResult<Pid>> locate(
      Envelopes.Address to, Optional<Pid> gone, Duration timeout) {
    Optional<Pid> known = runningProcess(to).filter(pid -> !gone.equals(Optional.of(pid)));
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(new CallResult.Replied<>(known.get()));
    }
    var located = new CompletableFuture<CallResult<Pid>>();
    ask(
        to,
        Kind.WAKE,
        located,
        Comparators.min(timeout, RoutedCalls.TIMEOUT_MAX),
        System.nanoTime());
    return located;
  }

  /** Asks the shard's owner for a worker that exists. */
  void find(Envelopes.Address to, CompletableFuture<CallResult<Pid>> located, Duration timeout) {
    ask(to, Kind.FIND, located, timeout, System.nanoTime());
  }

  /** A wake does nothing twice, so it follows an owner that has failed. */
  private void ask(
      Envelopes.Address to,
      Kind kind,
      CompletableFuture<CallResult<Pid>> located,
      Duration timeout,
      long startNanos) {
    Duration rest = timeout.minusNanos(System.nanoTime() - startNanos);
    Request request = Request.of(system).expiringAfter(rest);
    request.whenDone(
        outcome -> {
          switch (outcome) {
            case Outcome.Refused(SendResult.ConnectionLost _) ->
                part.execute(() -> ask(to, kind, located, timeout, startNanos));
            case Outcome.TimedOut _ ->
                located.complete(
                    CallResult.failed(
                        new CallFailure.NotSent(
                            "worker %s did not run within %d ms"
                                .formatted(to.worker(), timeout.toMillis()))));
            default -> located.complete(CallResult.of(outcome));
          }
        });
    envelopes.call(to, kind, request, Envelopes.NO_BODY);
  }

  /**
   * Deletes the id. Waits briefly for its owner to confirm that, and follows an owner that fails
   * meanwhile. A later repeat could delete what the caller has written since.
   *
   * @throws IllegalStateException if the stop is refused
   */
  public void stop(Envelopes.Address to, Kind kind) {
    // After a purge, an import inserts the id. It would find the old row, which would then go.
    Duration patience = kind == Kind.PURGE ? STOP_TIMEOUT : STOP_WAIT;
    long startNanos = System.nanoTime();
    while (true) {
      Request request = Request.of(system).expiringAfter(STOP_TIMEOUT);
      boolean isOwn =
          request.from().serial() != 0 && request.from().equals(envelopes.processOf(to.worker()));
      var done = new CompletableFuture<Outcome>();
      request.whenDone(done::complete);
      envelopes.call(to, kind, request, Envelopes.NO_BODY);
      Duration rest = isOwn ? Duration.ZERO : patience.minusNanos(System.nanoTime() - startNanos);
      Outcome outcome =
          Waits.await(
              done,
              rest,
              kind == Kind.PURGE ? new Outcome.TimedOut(patience) : new Outcome.Replied(null));
      if (!(outcome instanceof Outcome.Refused(SendResult.ConnectionLost _))) {
        if (CallResult.of(outcome) instanceof CallResult.Failed<?>(CallFailure failure)) {
          throw new IllegalStateException(
              "cannot stop worker " + to.worker() + ": " + Words.of(failure));
        }
        return;
      }
    }
  }
}
