package io.roster.testkit.shards;

import static java.util.Objects.requireNonNull;

import com.google.common.reflect.Reflection;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.CallerPort;
import io.roster.node.fleet.internal.activation.CodeRun.Origin;
import io.roster.node.fleet.internal.activation.Handlers;
import io.roster.node.fleet.internal.activation.HeldMessages;
import io.roster.node.fleet.internal.activation.HeldOutput;
import io.roster.node.fleet.internal.activation.Life;
import io.roster.node.fleet.internal.activation.NextStep;
import io.roster.node.fleet.internal.activation.ProcessPort;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.activation.WorkerLoop;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A mailbox that runs the real {@link WorkerLoop}. Each step with user code takes some time. Unlike
 * a real process, it keeps its pid in a restart.
 */
final class SimProcess implements ProcessPort, CallerPort {
  private static final ProcessContext SELF =
      Reflection.newProxy(ProcessContext.class, (_, _, _) -> null);

  final Activation activation;
  final WorkerLoop<?> loop;
  final Handlers<?> handlers;
  private final HeldMessages held = new HeldMessages();
  private final HeldOutput output;
  final SimShardNode node;
  final StepJournal journal = new StepJournal();
  private final ShardsSim world;
  private final Pid pid;
  private final Deque<Object> mailbox = new ArrayDeque<>();
  private final IdentityHashMap<Signal.Message, RoutedEnvelope> envelopes = new IdentityHashMap<>();

  /** By the id of their monitor. */
  private final List<RoutedEnvelope> calls = new ArrayList<>();

  private boolean isScheduled;
  @Nullable ExitReason exitReason;

  SimProcess(SimShardNode node, Activation activation, Pid pid) {
    this.node = node;
    this.activation = activation;
    this.pid = pid;
    world = node.world;
    WorkerType<?, ?, ?> type = typeOf(activation, world, node.version);
    output = new HeldOutput(type.durability().holdsAnswers());
    loop = new WorkerLoop<>(activation, type, node.ports, this, held, output);
    handlers = loop.handlers;
  }

  private static WorkerType<?, ?, ?> typeOf(Activation activation, ShardsSim world, int version) {
    return world.bank == null || activation.isDeclared()
        ? SimWorker.type(activation.isDeclared(), world.plan, version)
        : world.bank.type;
  }

  boolean hasLoaded() {
    return activation.life().compareTo(Life.STARTING) > 0;
  }

  boolean isIdle() {
    return !isScheduled;
  }

  void deliver(RoutedEnvelope envelope) {
    var message = new Signal.Message(envelope.body());
    if (envelope.isCall) {
      message = message.withMonitor(new Ref(node.id, calls.size()));
      calls.add(envelope);
    }
    envelopes.put(message, envelope);
    offer(message);
  }

  /** Takes what the user's code sends. */
  void output(Runnable send) {
    if (world.defect == ShardsSim.Defect.EARLY_REPLY) {
      send.run();
    } else {
      output.execute(send);
    }
  }

  @Override
  public void send(Runnable task) {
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
      case Runnable task -> {
        task.run();
        step();
      }
      default -> {
        held.add(item, Origin.OTHERS);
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
          } else if (handlers.hasCrashed()) {
            Handlers.Crash crash = loop.endCrashed();
            loop.onReplaced();
            crash.caller().ifPresent(call -> fail(call, crash.reason()));
            then(1, this::step);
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
    if (thrown != null && thrown.toString().contains(SimShardNode.UNREADABLE)) {
      node.delayStart(activation.name());
    } else if (thrown != null) {
      throw new AssertionError(thrown);
    }
    world.simulation.note(
        () -> "%s: %s %s exits: %s".formatted(node, activation.name(), pid, reason));
    node.processes.remove(pid);
    exitReason = reason;
    loop.onExit(reason);
    if (loop.isMoving()) {
      loop.onMoved(reason);
    }
  }

  @Override
  public void killSoon(ExitReason reason) {
    world.simulation.after(TenureTiming.GRACE, () -> then(0, () -> exit(reason, null)));
  }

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
    return Reflection.newProxy(
        WorkerContext.class, (_, method, _) -> method.getName().equals("provided") ? this : SELF);
  }

  @Override
  public ExitReason reasonFor(Throwable thrown) {
    if (thrown instanceof SimAccount.ScriptedFailure) {
      return new ExitReason.Crashed(thrown.toString());
    }
    throw new AssertionError(thrown);
  }

  @Override
  public long beforeHandler(Object item) {
    journal.begin();
    return 0;
  }

  @Override
  public void afterHandler(Object item, long startNanos) {
    journal.accept();
  }

  @Override
  public void onRow(Snapshot row) {
    var letters = handlers.mailboxIfAny().map(it -> it.mail().dead()).orElse(List.of());
    journal.onDeadLetters(letters, letter -> world.bank().onDeadLetter(letter));
  }

  // The callers

  @Override
  public Optional<Alias> callerOf(Object item) {
    return Optional.ofNullable(((Signal.Message) item).monitor())
        .map(it -> new Alias(it.node(), it.id()));
  }

  @Override
  public boolean dropIfExpired(Signal.Message message) {
    requireNonNull(envelopes.get(message)).isTaken = true;
    return false;
  }

  @Override
  public boolean isDue(Signal.Message message) {
    return false;
  }

  @Override
  public void reply(Pid from, Alias call, @Nullable Object reply) {
    world.bank().answer(call, requireNonNull(reply));
  }

  @Override
  public void refuse(Alias call, String reason) {
    calls.get((int) call.id()).fail(new CallFailure.NotSent(reason));
  }

  @Override
  public void refuseType(Pid from, Alias call, SendResult why) {
    refuse(call, why.toString());
  }

  @Override
  public void fail(Alias call, ExitReason reason) {
    var failure = new CallFailure.ServerDown(null, reason);
    if (failure.certainlyNotRun()) {
      calls.get((int) call.id()).fail(failure);
    }
  }

  @Override
  public void failIfAwaited(Signal.Message message, ExitReason reason) {
    if (world.defect == ShardsSim.Defect.REPEATED_UNCERTAIN_CALL) {
      detach(message).giveBack(activation.ownership());
    } else {
      callerOf(message).ifPresent(call -> fail(call, reason));
    }
  }

  @Override
  public void forward(Signal.Message message, Pid successor) {
    detach(message).forward(activation.ownership(), successor);
  }

  @Override
  public Optional<ShardEnvelope> takeBack(Signal.Message message, boolean wasHandled) {
    return Optional.of(detach(message));
  }

  private RoutedEnvelope detach(Signal.Message message) {
    RoutedEnvelope envelope = requireNonNull(envelopes.remove(message));
    envelope.receiver = null;
    return envelope;
  }
}
