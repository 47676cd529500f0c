package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.ExitOrigin;
import io.roster.core.internal.supervisor.ChildWaits;
import io.roster.core.internal.supervisor.DownSupervisors;
import io.roster.core.internal.supervisor.RestartScope;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import java.util.List;
import java.util.Optional;

/**
 * The process of a supervisor. Dispatches its messages to {@link Supervision}.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/supervisor.html">supervisor</a>
 */
final class SupervisorServer implements GenServer<Supervision, Op> {

  /*
   * Each exit arrives twice: through the link, which has the true reason even if the child exits
   * at once, and through a watch, which covers children that unlink themselves. The second is
   * ignored.
   */

  private final SupervisorConfig config;
  private final List<ChildSpec> specs;

  /**
   * Looked up by the starter, which may hold the lock of the extensions while it waits for init.
   */
  private final DownSupervisors down;

  private final boolean isRestart = RestartScope.isActive();

  SupervisorServer(SupervisorConfig config, List<ChildSpec> specs, ProcessSystem system) {
    this.down = DownSupervisors.of(system);
    var unused = ChildWaits.of(system); // for the same reason
    this.config = config;
    this.specs = specs;
  }

  @Override
  public Init<Supervision> init(ProcessContext self) {
    self.trapExits(true);
    ExitOrigin.reportTo(self);
    Supervision state = Supervision.of(config, self, specs);
    for (ChildSpec spec : specs) {
      var child = new Child(spec);
      state.children().add(child);
      Optional<ExitReason> failure = state.startFirst(child, isRestart);
      if (failure.isPresent()) {
        state.stopper().stopSequentially();
        return Init.stop(
            new ExitReason.Shutdown("failed to start child " + spec.id() + ": " + failure.get()));
      }
    }
    if (!isRestart) {
      down.onStarted(state.kind());
    }
    return Init.ok(state);
  }

  @Override
  public Next<Supervision> handle(Op op, Supervision state) {
    Optional<ExitReason> end = Optional.empty();
    switch (op) {
      case Op.StartChild(ChildSpec spec, var replyTo) -> end = state.startChild(spec, replyTo);
      case Op.TerminateChild(String id, var replyTo) ->
          state.terminate(state.children().byId(id), replyTo);
      case Op.TerminateProcess(Pid pid, var replyTo) -> state.terminate(state.find(pid), replyTo);
      case Op.RestartChild(String id, var replyTo) -> end = state.restartChild(id, replyTo);
      case Op.DeleteChild(String id, var replyTo) -> state.deleteChild(id, replyTo);
      case Op.FindChild(String id, var replyTo) -> replyTo.reply(state.find(id).map(Child::info));
      case Op.ListChildren(var replyTo) -> {
        state.awaitRestarts();
        replyTo.reply(state.children().inOrder().stream().map(Child::info).toList());
      }
      case Op.CountChildren(var replyTo) -> {
        state.awaitRestarts();
        replyTo.reply(state.children().counts(state.self().system()));
      }
      case Op.InitialChildren(var replyTo) -> replyTo.reply(specs);
      case Op.StartEnded(Child child, long turn, var result) ->
          end = state.startCompleted(child, turn, result);
      case Op.Retry(Child child, long turn, var step) -> {
        if (child.turn() == turn && state.children().holds(child)) {
          end = step.get();
        }
      }
      case Op.CheckShutdown(Child child) -> {
        if (config.autoShutdown().isDue(child.policy(), state.children().isSignificantLeft())) {
          end = Optional.of(ExitReason.shutdown());
        }
      }
      case Op.TakeoverEnded() -> state.takeoverEnded();
      case Op.ShutdownTimeout(Child child, long turn) -> {
        if (child.turn() == turn) {
          state.kill(child);
        }
      }
    }
    return next(end, state);
  }

  @Override
  public Next<Supervision> handleSignal(ServerSignal signal, Supervision state) {
    return switch (signal) {
      case ServerSignal.Exit(Pid from, ExitReason reason) when state.isOutsideParent(from) ->
          Next.stop(reason, state);
      case ServerSignal.Exit(Pid from, ExitReason reason) ->
          next(state.exited(from, reason), state);
      case ServerSignal.Down(Ref ref, Pid pid, ExitReason reason) ->
          next(
              state.children().standingBy(ref).flatMap(child -> state.holderExited(child, reason)),
              state);
      case ServerSignal.Down down -> Next.proceed(state);
      case ServerSignal.IdleTimeout idleTimeout -> Next.proceed(state);
      case ServerSignal.Stray(ExitOrigin.Foreign(Pid pid)) -> {
        state.children().byPid(pid).ifPresent(Child::markForeignExit);
        yield Next.proceed(state);
      }
      case ServerSignal.Stray stray -> Next.unhandled(state);
    };
  }

  private static Next<Supervision> next(Optional<ExitReason> end, Supervision state) {
    return end.isPresent() ? Next.stop(end.get(), state) : Next.proceed(state);
  }

  @Override
  public void terminate(ExitReason reason, Supervision state) {
    if (config.dynamic()) {
      state.stopper().stopConcurrently();
    } else {
      state.stopper().stopSequentially();
    }
  }
}
