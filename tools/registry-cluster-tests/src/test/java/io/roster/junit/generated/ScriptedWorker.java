package io.roster.junit.generated;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.junit.generated.History.Cancelled;
import io.roster.junit.generated.History.Exited;
import io.roster.junit.generated.History.Fired;
import io.roster.junit.generated.History.Phase;
import io.roster.junit.generated.History.Run;
import io.roster.junit.generated.History.Spawned;
import io.roster.junit.generated.History.Survived;
import io.roster.junit.generated.Script.Delivery;
import io.roster.junit.generated.Script.Ending;
import io.roster.junit.generated.Script.Job;
import io.roster.junit.generated.Script.Role;
import io.roster.junit.generated.Script.Schedule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A worker whose callbacks run the jobs of a script. */
class ScriptedWorker implements Worker<List<Integer>, ScriptedWorker.Message> {

  /** Close to the three seconds for which a move waits. */
  private static final Duration LONG_EXIT = Duration.ofSeconds(2);

  record State(List<Integer> runs) {}

  sealed interface Message {}

  /** {@code baggage} is mutable, so the receiver must get a copy. */
  record Tell(int id, List<Integer> baggage) implements Message {}

  record Ask(Tell tell, ReplyTo<State> reply) implements Message {}

  record Read(ReplyTo<State> reply) implements Message {}

  /** A class of its own, because a worker without {@code terminate} moves in another way. */
  static final class Terminating extends ScriptedWorker {
    Terminating(Program program, WorkerContext context) {
      super(program, context);
    }

    @Override
    public void terminate(ExitReason reason, List<Integer> state) {
      super.onTerminate(state);
    }
  }

  private final Program program;
  private final History history;
  private final WorkerContext context;
  private final int number;
  private final Role role;

  ScriptedWorker(Program program, WorkerContext context) {
    this.program = program;
    this.context = context;
    history = program.history;
    number = program.script.roles().stream().map(Role::id).toList().indexOf(context.id());
    role = program.script.roles().get(number);
  }

  @Override
  public List<Integer> initialState() {
    return List.of();
  }

  @Override
  public void onStart(WorkerContext unused, List<Integer> state) {

    Run run = begin(Phase.ON_START, History.NONE, state);
    var _ =
        context
            .self()
            .system()
            .onExit(run.pid(), (pid, reason) -> history.add(at -> new Exited(at, pid, reason)));
    for (Spawned spawned : history.all(Spawned.class)) {
      if (history.run(spawned.run()).worker() == number && program.isAlive(spawned.child())) {
        history.add(at -> new Survived(at, run.at(), spawned));
      }
    }
    perform(run, role.onStart());
  }

  @Override
  public Next<List<Integer>> handle(Message message, List<Integer> state) {
    return switch (message) {
      case Tell tell -> handle(tell, state, _ -> {});
      case Ask(Tell tell, var reply) -> handle(tell, state, reply::reply);
      case Read(var reply) -> {
        reply.reply(new State(state));
        yield Next.proceed(state);
      }
    };
  }

  /** Replies first, so that a failure has a reply to discard. */
  private Next<List<Integer>> handle(Tell tell, List<Integer> state, Consumer<State> reply) {
    Run run = begin(Phase.HANDLER, tell.id, state);
    history.expect(!program.baggage.contains(tell.baggage), "a message is copied", run);
    context
        .dueTime()
        .ifPresent(due -> history.add(at -> new Fired(at, run.at(), program.millisOf(due))));
    Delivery delivery = history.sent(tell.id).delivery();
    if (program.isOver && delivery instanceof Schedule timer) {
      var _ = context.cancel(timer.key());
      history.add(at -> new Cancelled(at, run.at(), timer.key()));
    }
    List<Integer> next = Stream.concat(state.stream(), Stream.of(run.at())).toList();
    reply.accept(new State(next));
    return switch (perform(run, delivery.job())) {
      case STOP -> Next.stop(ExitReason.shutdown(), next);
      case DELETE -> Next.stop(ExitReason.normal(), next);
      default -> Next.proceed(next);
    };
  }

  private void onTerminate(List<Integer> state) {
    var watch =
        Delays.clockOf(context.self().system())
            .after(LONG_EXIT, () -> history.trouble(number, "terminate takes long"));
    try {
      perform(begin(Phase.TERMINATE, History.NONE, state), role.terminate());
    } finally {
      var _ = watch.cancel();
    }
  }

  private Run begin(Phase phase, int message, List<Integer> state) {
    program.systems.put(context.self().pid().node(), context.self().system());
    long millis = program.millisOf(context.now());
    return history.add(
        at -> new Run(at, phase, number, context.self().pid(), message, state, millis));
  }

  private Ending perform(Run run, Job job) {
    return new Interpreter(program, run, context.self(), context).perform(job);
  }
}
