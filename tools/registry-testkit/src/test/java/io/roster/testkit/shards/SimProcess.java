package io.roster.testkit.shards;

import com.google.common.reflect.Reflection;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.CallerPort;
import io.roster.node.fleet.internal.activation.Life;
import io.roster.node.fleet.internal.activation.NextStep;
import io.roster.node.fleet.internal.activation.Origin;
import io.roster.node.fleet.internal.activation.ProcessPort;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.activation.WorkerLoop;
import io.roster.worker.WorkerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A mailbox that runs the real {@link WorkerLoop}. Each step with user code takes some time. */
final class SimProcess implements ProcessPort, CallerPort {
  private static final ProcessContext SELF =
      Reflection.newProxy(ProcessContext.class, (_, _, _) -> null);
  private static final WorkerContext CONTEXT =
      Reflection.newProxy(WorkerContext.class, (_, _, _) -> SELF);

  final Activation activation;
  final WorkerLoop<?> loop;
  private final ShardsSim world;
  private final SimShardNode node;
  private final Pid pid;
  private final Deque<Object> mailbox = new ArrayDeque<>();
  private boolean isScheduled;

  SimProcess(SimShardNode node, Activation activation, Pid pid) {
    this.node = node;
    this.activation = activation;
    this.pid = pid;
    world = node.world;
    loop =
        new WorkerLoop<>(
            activation,
            SimWorker.type(activation.isDeclared(), world.plan.holdsAnswers()),
            node.ports,
            this);
  }

  boolean hasLoaded() {
    return activation.life().compareTo(Life.STARTING) > 0;
  }

  void deliver(SimEnvelope envelope) {
    envelope.output = loop.output();
    offer(
        new Signal.Message(envelope)
            .withMonitor(
                envelope.isCall ? new Ref(node.id, world.sent.lastIndexOf(envelope)) : null));
  }

  @Override
  public void send(WorkerLoop.Task task) {
    offer(task);
  }

  private void offer(Object item) {
    mailbox.add(item);
    if (!isScheduled) {
      isScheduled = true;
      then(1, this::receive);
    }
  }

  private void then(int millisMax, Runnable action) {
    world.later(
        millisMax,
        () ->
            node.run(
                () -> {
                  if (isAlive()) {
                    action.run();
                  }
                }));
  }

  private void receive() {
    Object item = mailbox.poll();
    switch (item) {
      case null -> isScheduled = false;
      case WorkerLoop.Task task -> {
        task.action().run();
        step();
      }
      default -> {
        loop.held().add(item, Origin.OTHERS);
        step();
      }
    }
  }

  private void step() {
    NextStep step = loop.next();
    Runnable take =
        () -> {
          if (loop.take(step, this)) {
            step();
          } else if (isAlive()) {
            receive();
          }
        };
    switch (step) {
      case NextStep.Start _, NextStep.Merge _ -> then(2, take);
      case NextStep.Serve _ -> then(world.random.nextInt(40) == 0 ? 400 : 2, take);
      default -> take.run();
    }
  }

  @Override
  public void exit(ExitReason reason, @Nullable Throwable thrown) {
    if (thrown != null) {
      throw new AssertionError(thrown);
    }
    world.simulation.note(
        () -> "%s: %s %s exits: %s".formatted(node, activation.name(), pid, reason));
    node.processes.remove(pid);
    loop.onExit(reason);
    if (loop.isMoving()) {
      loop.onMoved(reason);
    }
  }

  @Override
  public void killSoon(ExitReason reason) {}

  @Override
  public Pid pid() {
    return pid;
  }

  @Override
  public boolean isAlive() {
    return node.processes.containsKey(pid);
  }

  @Override
  public boolean isKilled() {
    return !isAlive();
  }

  @Override
  public boolean isMailboxEmpty() {
    return mailbox.isEmpty();
  }

  @Override
  public CallerPort callers() {
    return this;
  }

  @Override
  public WorkerContext newContext() {
    return CONTEXT;
  }

  @Override
  public ExitReason reasonFor(Throwable thrown) {
    throw new AssertionError(thrown);
  }

  // The callers

  @Override
  public Optional<Alias> callerOf(Object item) {
    return Optional.ofNullable(((Signal.Message) item).monitor())
        .map(it -> new Alias(it.node(), it.id()));
  }

  @Override
  public boolean dropIfExpired(Signal.Message message) {
    return false;
  }

  @Override
  public boolean isDue(Signal.Message message) {
    return false;
  }

  @Override
  public void reply(Pid from, Alias call, @Nullable Object reply) {
    throw new AssertionError("expected no mail, got: " + reply);
  }

  @Override
  public void refuse(Alias call, String reason) {
    world.sent.get((int) call.id()).fail(new CallFailure.NotSent(reason));
  }

  @Override
  public void fail(Alias call, ExitReason reason) {
    var failure = new CallFailure.ServerDown(null, reason);
    if (failure.certainlyNotRun()) {
      world.sent.get((int) call.id()).fail(failure);
    }
  }

  @Override
  public void failIfAwaited(Signal.Message message, ExitReason reason) {
    callerOf(message).ifPresent(call -> fail(call, reason));
  }

  @Override
  public void forward(Signal.Message message, Pid successor) {
    var envelope = (SimEnvelope) message.body();
    var _ =
        node.send(
            successor.node(),
            activation.ownership().shard(),
            next -> {
              envelope.at = next;
              envelope.router = next;
              next.deliver(successor, envelope);
            });
  }

  @Override
  public Optional<ShardEnvelope> takeBack(Signal.Message message, boolean wasHandled) {
    return Optional.of((ShardEnvelope) message.body());
  }
}
