package io.roster.core.server;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.hook.Labelled;
import io.roster.core.internal.hook.Reactor;
import io.roster.core.internal.hook.Strays;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.internal.process.StartPromise;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs one {@link GenServer}. Confined to its process. */
final class ServerReactor<S, M> implements Reactor {

  private final GenServer<S, M> server;
  private final Class<?> messageType;
  private final StartName name;

  /** Null once the start is complete. */
  private @Nullable StartPromise<ServerRef<M>> starting;

  /** The result of an unsuccessful start. Reported only after the process has exited. */
  private @Nullable StartResult<ServerRef<M>> refusal;

  private @Nullable ProcessContext self;
  private @Nullable S state;
  private @Nullable IdleTimer idle;

  private ServerReactor(
      GenServer<S, M> server, StartName name, StartPromise<ServerRef<M>> starting) {
    this.server = server;
    this.name = name;
    this.starting = starting;
    this.messageType = MessageClass.of(server.getClass());
  }

  static <S, M> PendingStart<ServerRef<M>> begin(
      GenServer<S, M> server, ProcessSystem system, StartOptions options) {
    var pending = new StartPromise<ServerRef<M>>(system);
    Pid pid =
        ProcessRuntime.of(system)
            .spawn(new ServerReactor<>(server, options.name(), pending), options);
    return pending.of(pid, options);
  }

  @Override
  public String label() {
    return Labelled.of(server);
  }

  @Override
  public Object state() {
    S present = state;
    return present == null ? label() : present;
  }

  @Override
  public Reaction begin(ProcessContext context) throws Exception {
    self = context;
    Optional<StartResult<ServerRef<M>>> taken = name.take(context.system(), context.pid());
    if (taken.isPresent()) {
      return refuse(taken.get(), ExitReason.normal());
    }
    return switch (server.init(context)) {
      case Init.Ok<S>(S first, Follow follow) -> {
        state = first;
        ServerRef<M> ref = ServerRef.of(context.system(), context.pid());
        if (completeStart(new StartResult.Started<>(context.pid(), ref))) {
          yield follow(follow);
        }
        // Killed or timed out, and init swallowed the interrupt. The exit completes the start.
        context.system().exit(context.pid(), ExitReason.killed());
        yield Reaction.CONTINUE;
      }
      case Init.Ignore<S>() -> refuse(new StartResult.Ignored<>(), ExitReason.normal());
      case Init.Stop<S>(ExitReason reason) -> refuse(new StartResult.Failed<>(reason), reason);
      case Init.Fail<S>(ExitReason reason) ->
          refuse(new StartResult.Failed<>(reason), ExitReason.normal());
      case null -> throw returnedNull("init", "Init");
    };
  }

  private Reaction refuse(StartResult<ServerRef<M>> result, ExitReason reason) {
    refusal = result;
    return new Reaction.Stop(reason);
  }

  @Override
  public Reaction on(Object item) throws Exception {
    if (idle != null) {
      Object body = item instanceof Boundary.Own own ? own.body() : item;
      if (body instanceof IdleTimer.Fired fired) {
        return idle.isCurrent(fired) ? signal(new ServerSignal.IdleTimeout()) : Reaction.CONTINUE;
      }
      idle.cancel();
    }
    return switch (item) {
      case Signal.Down(var monitor, var object, var reason) ->
          signal(new ServerSignal.Down(monitor, object, reason));
      case Signal.Exit(Pid from, ExitReason reason, boolean byLink) ->
          signal(new ServerSignal.Exit(from, reason));
      case IdleTimer.Fired fired -> Reaction.CONTINUE;
      default ->
          messageType.isInstance(item)
              ? apply(server.handle(message(item), currentState()), "handle", item)
              : stray(item);
    };
  }

  @SuppressWarnings("unchecked") // checked against messageType
  private M message(Object item) {
    return (M) item;
  }

  private Reaction stray(Object item) throws Exception {
    var signal = new ServerSignal.Stray(item);
    Next<S> next =
        Strays.handle(() -> server.handleSignal(signal, currentState()), () -> refuseIfCall(item));
    return apply(next, "handleSignal", signal);
  }

  private void refuseIfCall(Object item) {
    if (context().envelope(item).monitor() instanceof Ref(var node, long id)) {
      SignalGateway.of(context().system())
          .refuseCall(context().pid(), new Alias(node, id), Strays.refusal(messageType, item));
    }
  }

  private Reaction signal(ServerSignal signal) throws Exception {
    return apply(server.handleSignal(signal, currentState()), "handleSignal", signal);
  }

  private Reaction apply(@Nullable Next<S> next, String method, Object cause) throws Exception {
    return switch (next) {
      case Next.Proceed<S>(S after, Follow follow) -> {
        state = after;
        yield follow instanceof Follow.Nothing ? Reaction.CONTINUE : follow(follow);
      }
      case Next.Unhandled<S>(S after) -> {
        state = after;
        Object shown = cause instanceof ServerSignal.Stray(Object message) ? message : cause;
        context()
            .system()
            .report(new ProcessReport.UnexpectedMessage(context().pid(), context().label(), shown));
        yield Reaction.CONTINUE;
      }
      case Next.Stop<S>(ExitReason reason, S after) -> {
        state = after;
        yield new Reaction.Stop(reason);
      }
      case null -> throw returnedNull(method, "Next");
    };
  }

  private Reaction follow(Follow follow) throws Exception {
    return switch (follow) {
      case Follow.Nothing() -> Reaction.CONTINUE;
      case Follow.IdleAfter(var timeout) -> {
        IdleTimer timer = idle == null ? new IdleTimer(context()) : idle;
        idle = timer;
        timer.arm(timeout);
        yield Reaction.CONTINUE;
      }
      case Follow.Continue(Object message) -> continueWith(message);
    };
  }

  /** Iterative, because a server may continue indefinitely. A kill stops it between steps. */
  private Reaction continueWith(Object first) throws Exception {
    Object message = first;
    while (true) {
      Thread.interrupted(); // the previous step may have left the flag set
      if (!context().system().isAlive(context().pid())) {
        return Reaction.CONTINUE;
      }
      Next<S> next = server.handle(message(message), currentState());
      if (!(next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more)))) {
        return apply(next, "handle", message);
      }
      state = after;
      message = more;
    }
  }

  @Override
  public void end(ExitReason reason) throws Exception {
    if (idle != null) {
      idle.cancel();
    }
    S last = state;
    if (last != null) {
      server.terminate(reason, last);
    }
  }

  @Override
  public void ended(ExitReason reason) {
    StartResult<ServerRef<M>> result = refusal;
    var unused = completeStart(result == null ? new StartResult.Failed<>(reason) : result);
  }

  /** Returns whether the result was accepted. */
  private boolean completeStart(StartResult<ServerRef<M>> outcome) {
    StartPromise<ServerRef<M>> pending = starting;
    if (pending == null || !pending.complete(outcome)) {
      return false;
    }
    starting = null;
    return true;
  }

  private S currentState() {
    return requireNonNull(state);
  }

  private ProcessContext context() {
    return requireNonNull(self);
  }

  private IllegalStateException returnedNull(String method, String type) {
    return new IllegalStateException(
        "expected " + label() + "." + method + " to return a " + type + ", got: null");
  }
}
