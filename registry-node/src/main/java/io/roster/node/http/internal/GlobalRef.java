package io.roster.node.http.internal;

import com.google.common.base.Stopwatch;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.Waits;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.OwnerRef;
import io.roster.node.leases.internal.RegistryService;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A reference for the HTTP and admin ports, which finds an owner as it is found for a client. */
public record GlobalRef(ProcessSystem system, ProcessName global) implements WorkerRef<Object> {

  private static final int TRIES_MAX = 10;

  /** A reference to any owner of {@code name}, which may be a worker. */
  public static WorkerRef<Object> of(ProcessSystem system, NodeFleet fleet, ProcessName name) {
    WorkerRef<Object> inNode = fleet.refs().ref(name);
    return inNode instanceof OwnerRef ? new GlobalRef(system, name) : inNode;
  }

  @Override
  public String name() {
    return global.value();
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ?> request, Duration timeout) {
    CallResult<R> result = send(timeout, (owner, remaining) -> owner.call(request, remaining));
    return result instanceof CallResult.Failed<R>(CallFailure.TimedOut _)
        ? CallResult.failed(new CallFailure.TimedOut(timeout))
        : result;
  }

  @Override
  public CallResult<SendResult.Delivered> cast(Object message, Duration timeout) {
    return send(timeout, (owner, remaining) -> owner.cast(message, remaining));
  }

  private <R> CallResult<R> send(
      Duration timeout, BiFunction<WorkerRef<Object>, Duration, CallResult<R>> attempt) {
    var spent = Stopwatch.createStarted();
    Optional<Pid> gone = Optional.empty();
    for (int tries = 1; ; tries++) {
      CallResult<Pid> found = locate(gone, timeout.minus(spent.elapsed()));
      if (found instanceof CallResult.Failed<Pid>(CallFailure failure)) {
        return CallResult.failed(failure);
      }
      var owner = new OwnerRef<>(name(), ServerRef.of(system, found.orElseThrow()));
      CallResult<R> result = attempt.apply(owner, timeout.minus(spent.elapsed()));
      if (tries == TRIES_MAX
          || !(result
              instanceof CallResult.Failed<R>(CallFailure.ServerDown(_, ExitReason.NoProcess _)))) {
        return result;
      }
      gone = Optional.of(found.orElseThrow());
    }
  }

  private CallResult<Pid> locate(Optional<Pid> gone, Duration budget) {
    return Waits.await(
        RegistryService.of(system).directory().recipient(global, gone, budget),
        CallResult.failed(new CallFailure.NotSent("the request was interrupted")));
  }
}
