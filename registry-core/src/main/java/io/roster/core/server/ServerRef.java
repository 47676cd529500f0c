package io.roster.core.server;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.named.NameCalls;
import io.roster.core.internal.process.Request;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a local or remote server, by pid or by name. Names are resolved at each use. A
 * call, monitor or stop also finds a global name that has not reached this node yet. Thread-safe.
 *
 * @param <M> the server's messages; the factory methods do not check this type
 */
public final class ServerRef<M> {

  /** The timeout of calls that name none, as in OTP. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  private final ProcessSystem system;
  private final Target target;
  private final @Nullable NameCalls calls;

  private sealed interface Target {
    record At(Destination destination) implements Target {}

    record InRegistry(Via via) implements Target {}
  }

  private ServerRef(ProcessSystem system, Target target) {
    this.system = system;
    this.target = target;
    calls =
        target instanceof Target.InRegistry(Via via) ? NameCalls.of(system, via.registry()) : null;
  }

  public static <M> ServerRef<M> of(ProcessSystem system, Pid pid) {
    return new ServerRef<>(system, new Target.At(pid));
  }

  /** The server with this name on the local node. */
  public static <M> ServerRef<M> of(ProcessSystem system, String name) {
    return of(system, new Named(new ProcessName(name), system.node().name()));
  }

  public static <M> ServerRef<M> of(ProcessSystem system, Named name) {
    return new ServerRef<>(system, new Target.At(name));
  }

  public static <M> ServerRef<M> of(ProcessSystem system, Via via) {
    return new ServerRef<>(system, new Target.InRegistry(via));
  }

  /** The current destination, or empty if the registry does not have the name. */
  public Optional<Destination> destination() {
    return switch (target) {
      case Target.At(Destination destination) -> Optional.of(destination);
      case Target.InRegistry(Via via) ->
          (calls == null ? via.registry().whereis(via.name()) : calls.ownerForSignal(via.name()))
              .map(pid -> pid);
    };
  }

  /** The pid, if this node knows it. */
  public Optional<Pid> pid() {
    return destination()
        .flatMap(
            to ->
                switch (to) {
                  case Pid pid -> Optional.of(pid);
                  case Named named when named.node().equals(system.node().name()) ->
                      system.whereis(named.name());
                  case Named named -> Optional.empty();
                  case Alias alias -> Optional.empty();
                });
  }

  /** Monitors the server from {@code self}. A monitor by name follows the server when it moves. */
  public Ref monitor(ProcessContext self) {
    return switch (target) {
      case Target.At(Destination destination) -> self.monitor(destination);
      case Target.InRegistry(Via via) -> self.monitor(via);
    };
  }

  /** Sends {@code message} without waiting. The result may be ignored. */
  public SendResult cast(M message) {
    return switch (target) {
      case Target.At(Destination to) -> system.send(to, message);
      case Target.InRegistry(Via via) ->
          destination()
              .map(to -> system.send(to, message))
              .orElseGet(
                  () -> new SendResult.NoSuchProcess(new Named(via.name(), system.node().name())));
    };
  }

  /**
   * Sends a request and returns the reply, waiting at most five seconds.
   *
   * <p>Java infers {@code R} from a constructor reference, as in {@code call(Total::new)}, or from
   * the variable that receives the result.
   *
   * @throws CallException if there is no reply
   */
  public <R extends @Nullable Object> R call(Function<ReplyTo<R>, ? extends M> request) {
    return this.<R>call(request, DEFAULT_TIMEOUT).orElseThrow();
  }

  /**
   * Sends a request and returns the reply or the failure.
   *
   * @param request builds the message from the reply address, for example {@code Get::new}
   * @param timeout when it expires, the outcome is unknown: a request that is still queued is
   *     dropped, and so is a late reply
   */
  public <R extends @Nullable Object> CallResult<R> call(
      Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    Request pending = Request.of(system);
    Pid self = pending.from();
    if (calls != null && target instanceof Target.InRegistry(Via via)) {
      Pid owner = via.registry().whereis(via.name()).orElse(null);
      if (self.equals(owner)) {
        return CallResult.failed(new CallFailure.CallingSelf(self));
      }
      M body = request.apply(ReplyTo.of(system, pending));
      calls.send(pending.within(timeout), via.name(), owner, body);
      return CallResult.of(pending.awaitDeadline(timeout));
    }
    Optional<Destination> to = destination();
    if (to.isEmpty()) {
      return CallResult.failed(noSuchName());
    }
    if (to.get().equals(self) || pid().filter(self::equals).isPresent()) {
      return CallResult.failed(new CallFailure.CallingSelf(self));
    }
    return CallResult.of(
        pending.call(to.get(), request.apply(ReplyTo.of(system, pending)), timeout));
  }

  /**
   * Sends a request without waiting and without a deadline. The server drops it if it is cancelled
   * while queued.
   */
  public <R> PendingReply<R> ask(Function<ReplyTo<R>, ? extends M> request) {
    return ask(Request.of(system), request);
  }

  /** Sends a request without waiting. The timeout applies as in {@link #call}. */
  public <R> PendingReply<R> ask(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return ask(Request.of(system).expiringAfter(timeout), request);
  }

  private <R> PendingReply<R> ask(Request pending, Function<ReplyTo<R>, ? extends M> request) {
    if (calls != null && target instanceof Target.InRegistry(Via via)) {
      M body = request.apply(ReplyTo.of(system, pending));
      calls.send(pending, via.name(), via.registry().whereis(via.name()).orElse(null), body);
      return PendingReply.of(pending);
    }
    Optional<Destination> to = destination();
    if (to.isEmpty()) {
      return PendingReply.failed(pending, noSuchName());
    }
    pending.send(to.get(), request.apply(ReplyTo.of(system, pending)));
    return PendingReply.of(pending);
  }

  private CallFailure noSuchName() {
    return switch (target) {
      case Target.InRegistry(Via via) -> new CallFailure.NoSuchName(via.name());
      case Target.At(Destination to) -> new CallFailure.ServerDown(to, ExitReason.noProcess());
    };
  }

  /**
   * Stops the server and waits for its exit. It first handles earlier messages and runs {@code
   * terminate}.
   *
   * @return the exit reason ({@code NoProcess} or {@code NoConnection} if it was not reached), or
   *     empty on timeout
   * @throws IllegalStateException if the server itself calls this; use {@link Next#stop}
   */
  public Optional<ExitReason> stop(ExitReason reason, Duration timeout) {
    if (calls != null && target instanceof Target.InRegistry(Via via)) {
      return calls.stop(via.name(), reason, timeout);
    }
    Optional<Destination> to = destination();
    return to.isEmpty()
        ? Optional.of(ExitReason.noProcess())
        : system.stop(to.get(), reason, timeout);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ServerRef<?> that
        && this.system.equals(that.system)
        && this.target.equals(that.target);
  }

  @Override
  public int hashCode() {
    return target.hashCode();
  }

  @Override
  public String toString() {
    return "server " + target;
  }
}
