package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.Labelled;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.Follow;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.ExitReason.StateUnreachable;
import io.roster.core.signal.Signal;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.WorkerEffect;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerMachine;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The process of one worker: the user's server, and around it a {@link WorkerMachine}, which
 * decides when it may handle messages and when its output may leave. Confined to its process, but
 * for {@link #epoch} and {@link #end}.
 */
final class WorkerProcess<S, M> implements GenServer<Object, Object>, Labelled {

  private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);

  /** The key of the worker's name in log lines of its server. */
  private static final String LOG_KEY = "worker";

  /** No timer is finer than that. */
  private static final long TICK_NANOS = 1_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * What a worker needs of its node. Thread-safe.
   *
   * @param ports where its record is stored, and its name and messages are known
   * @param links the way to the other node of a move
   * @param isDesired whether a generation of a worker is still to run
   * @param listener hears of events
   */
  record Home(
      FleetPorts ports, FleetLinks links, Predicate<DesiredWorker> isDesired, Listener listener) {}

  /** Hears of what becomes of a worker, in the worker's process. */
  @FunctionalInterface
  interface Listener {

    /** Must not block. */
    void on(ProcessName worker, Pid process, Event event);
  }

  /** Says that an answer waits, which is not to wait for the messages in the mailbox. */
  private enum Wake {
    UP
  }

  private final DesiredWorker wish;
  private final WorkerType<S, M, ?> type;
  private final Function<Pid, WorkerSetup> setup;
  private final Home home;

  /** Of the store and the names; any thread adds. */
  private final Queue<WorkerInput> answers = new ConcurrentLinkedQueue<>();

  /** What the machine has yet to hear, in order. */
  private final Queue<WorkerInput> inputs = new ArrayDeque<>();

  private final HeldOutput output = new HeldOutput();
  private @Nullable ProcessContext context;
  private @Nullable WorkerMachine machine;
  private @Nullable HeldMessages held;
  private @Nullable GenServer<S, M> server;
  private @Nullable S state;
  private boolean isActing;
  private boolean isRefusing;
  private long handled;
  private int postponed;

  /** When the server is to get its {@code IdleTimeout}. */
  private long idleNanos = NEVER;

  /** When the next tick comes. */
  private long tickNanos = NEVER;

  /** What the server threw; the process ends with it once everything before it is stored. */
  private @Nullable Throwable failure;

  /** How the process ends, once it may. */
  private volatile @Nullable ExitReason end;

  private volatile @Nullable Epoch epoch;

  /**
   * @param setup what its machine starts with
   */
  WorkerProcess(
      DesiredWorker wish, WorkerType<S, M, ?> type, Function<Pid, WorkerSetup> setup, Home home) {
    this.wish = wish;
    this.type = type;
    this.setup = setup;
    this.home = home;
  }

  /** Tells a worker's process something, behind the messages that wait already. */
  static void tell(ProcessSystem system, Pid worker, WorkerInput input) {
    send(system, worker, input);
  }

  private static void send(ProcessSystem system, Pid worker, Object item) {
    // In the process's own name, which a full mailbox does not refuse.
    var _ = SignalGateway.of(system).deliver(worker, worker, new Signal.Message(item));
  }

  /** How it has ended, if by itself. */
  Optional<ExitReason> end() {
    return Optional.ofNullable(end);
  }

  /** The latest epoch for which it has tried to open its record. */
  Optional<Epoch> epoch() {
    return Optional.ofNullable(epoch);
  }

  @Override
  public Init<Object> init(ProcessContext self) {
    self.setLabel(name().value());
    context = self;
    held = new HeldMessages(self.system(), home.ports().messages());
    machine = new WorkerMachine(setup.apply(self.pid()));
    return Init.<Object>ok(name()).thenContinue(new WorkerInput.Begin());
  }

  @Override
  public Next<Object> handle(Object message, Object shown) throws Exception {
    return take(
        message instanceof WorkerInput || message instanceof Wake
            ? message
            : self().envelope(message));
  }

  @Override
  public Next<Object> handleSignal(ServerSignal signal, Object shown) throws Exception {
    if (signal instanceof ServerSignal.IdleTimeout) {
      idleNanos = NEVER;
    }
    return take(signal);
  }

  @SuppressWarnings("ReferenceEquality") // two messages may be equal
  private Next<Object> take(Object item) throws Exception {
    try (var _ = MDC.putCloseable(LOG_KEY, name().value())) {
      switch (item) {
        case Wake _ -> {}
        case WorkerInput.Tick tick -> {
          tickNanos = NEVER;
          feed(tick);
        }
        case WorkerInput input -> feed(input);
        default -> held().add(item);
      }
      hearAnswers();
      if (isRefusing) {
        held().drain(0).forEach(call -> self().refuse(call, new StateUnreachable(name())));
      }
      while (isActing && end == null) {
        Object next = held().next();
        if (next == null) {
          break;
        }
        give(next, next == item);
        hearAnswers();
      }
    }
    return next();
  }

  private Next<Object> next() throws Exception {
    ExitReason reason = end;
    if (reason != null) {
      throwFailure();
      return Next.stop(reason, shown());
    }
    int kept = held().size() + output.size();
    if (kept != postponed) {
      postponed = kept;
      var _ = self().postponed(kept);
    }
    planTick();
    // Whatever comes ends the reactor's wait, so it is told anew how long the server still waits.
    return idleNanos == NEVER
        ? Next.proceed(shown())
        : Next.proceed(shown())
            .withIdleTimeout(Duration.ofNanos(Math.max(0, idleNanos - nowNanos())));
  }

  private void throwFailure() throws Exception {
    switch (failure) {
      case null -> {}
      case Error error -> throw error;
      case Exception exception -> throw exception;
      default -> throw new IllegalStateException(failure);
    }
  }

  @Override
  public void terminate(ExitReason reason, Object shown) throws Exception {
    GenServer<S, M> present = server;
    if (present == null || state == null) {
      return;
    }
    if (reason instanceof ExitReason.Moved) {
      // The callers that it knows of are the next process's by now.
      self().sendThrough(_ -> {});
    } else {
      self().sendThrough(Runnable::run);
    }
    try (var _ = MDC.putCloseable(LOG_KEY, name().value())) {
      present.terminate(reason, state);
    }
  }

  // The server

  /**
   * Handles {@code item}; unless it {@code isFresh} from the mailbox, its span has ended and it
   * needs another.
   */
  private void give(Object item, boolean isFresh) {
    output.begin(handled + 1);
    Next<S> next;
    try {
      next =
          !isFresh && item instanceof Signal.Message late && late.isTraced()
              ? self()
                  .system()
                  .tracing()
                  .handle(late.body(), late.traceparent(), () -> react(item, state()))
              : react(item, state());
      while (next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more))
          && self().system().isAlive(self().pid())) {
        state = after;
        next = react(new Signal.Message(more), after);
      }
      state = next.state();
    } catch (Throwable thrown) {
      failed(thrown);
      return;
    }
    handled++;
    if (item instanceof Signal.Message message && type.durability().holdsAnswers()) {
      output.remember(message);
    }
    feed(new WorkerInput.Handled(handled));
    switch (next) {
      case Next.Proceed<S>(S _, Follow follow) -> follow(follow);
      case Next.Unhandled<S> _ -> reportUnhandled(item);
      case Next.Stop<S>(ExitReason reason, S _) -> feed(stop(reason));
    }
  }

  private Next<S> react(Object item, S present) throws Exception {
    GenServer<S, M> known = server;
    if (known == null) {
      throw new IllegalStateException("invariant: a worker that acts has a server");
    }
    return switch (item) {
      case Signal.Message(Object body, long _, var _, var _)
          when type.messages().isInstance(body) ->
          known.handle(type.messages().cast(body), present);
      case Signal.Message(Object body, long _, var _, var _) ->
          known.handleSignal(new ServerSignal.Stray(body), present);
      case ServerSignal signal -> known.handleSignal(signal, present);
      default -> throw new IllegalStateException("invariant: not a message or signal: " + item);
    };
  }

  private void follow(Follow follow) {
    switch (follow) {
      case Follow.IdleAfter(Duration timeout) -> idleNanos = nowNanos() + timeout.toNanos();
      case Follow.Nothing _ -> idleNanos = NEVER;
      case Follow.Continue(Object message) -> held().addFirst(message);
    }
  }

  private void reportUnhandled(Object item) {
    idleNanos = NEVER;
    Object shown =
        switch (item) {
          case Signal.Message message -> message.body();
          case ServerSignal.Stray(Object message) -> message;
          default -> item;
        };
    self()
        .system()
        .report(new ProcessReport.UnexpectedMessage(self().pid(), self().label(), shown));
  }

  /** What the server said meanwhile is dropped with the state that it belongs to. */
  private void failed(Throwable thrown) {
    failure = thrown;
    feed(stop(new ExitReason.Crashed(String.valueOf(thrown))));
  }

  private WorkerInput stop(ExitReason reason) {
    return new WorkerInput.Stop(reason, isFinal(reason));
  }

  // The machine

  private void hearAnswers() {
    for (WorkerInput answer = answers.poll(); answer != null; answer = answers.poll()) {
      feed(answer);
    }
  }

  private void feed(WorkerInput first) {
    WorkerMachine present = machine;
    if (present == null) {
      throw new IllegalStateException("invariant: a worker that runs has a machine");
    }
    inputs.add(first);
    for (WorkerInput input = inputs.poll(); input != null; input = inputs.poll()) {
      present.handle(input, nowNanos()).forEach(this::perform);
    }
  }

  private void perform(WorkerEffect effect) {
    switch (effect) {
      case WorkerEffect.Submit(var operation) ->
          home.ports()
              .records()
              .submit(operation, answer -> answer(new WorkerInput.Answered(answer)));
      case WorkerEffect.Refuse() -> {
        isRefusing = true;
        self().setLabel(name() + ", state cannot be reached");
      }
      case WorkerEffect.Load(var stored) -> {
        isRefusing = false;
        self().setLabel(name().value());
        inputs.add(load(stored));
      }
      case WorkerEffect.TakeName(Epoch by) -> takeName(by);
      case WorkerEffect.Act() -> isActing = true;
      case WorkerEffect.Hold() -> isActing = false;
      case WorkerEffect.Encode() -> inputs.add(encode());
      case WorkerEffect.Release(long count) -> output.release(count);
      case WorkerEffect.Merge(List<Branch> branches) -> inputs.add(merge(branches));
      case WorkerEffect.Tell(var to, var message) -> {
        var _ = home.links().send(to.name(), message);
      }
      case WorkerEffect.GiveBacklog() -> inputs.add(new WorkerInput.Waiting(held().encode()));
      case WorkerEffect.TakeBacklog(var messages) -> held().takeBacklog(messages);
      case WorkerEffect.FindOwner(Epoch mine) -> findOwner(mine);
      case WorkerEffect.PassOn(Pid to, int skipped) -> passOn(to, skipped);
      case WorkerEffect.Report(Event event) -> report(event);
      case WorkerEffect.End(ExitReason reason) -> end = reason;
    }
  }

  private void report(Event event) {
    LOG.debug("worker {} {}: {}", name(), self().pid(), event);
    if (event instanceof Event.Opening(Epoch next)) {
      epoch = next;
    } else {
      home.listener().on(name(), self().pid(), event);
    }
  }

  private WorkerInput load(Optional<ByteString> stored) {
    try {
      GenServer<S, M> made = create(type);
      return switch (made.init(self())) {
        case Init.Ok<S>(S first, Follow follow) -> {
          server = made;
          Optional<ByteString> initial = stored.isPresent() ? stored : storable(first);
          state = stored.isPresent() ? codec().decodeState(type, stored.get()) : first;
          // What init continues with belongs to the state that it made.
          if (stored.isEmpty() || follow instanceof Follow.IdleAfter) {
            follow(follow);
          }
          if (type.durability().holdsAnswers()) {
            self().sendThrough(output);
          }
          yield new WorkerInput.Loaded(initial);
        }
        case Init.Ignore<S>() -> new WorkerInput.Ignored();
        case Init.Stop<S>(ExitReason reason) -> new WorkerInput.Stop(reason, false);
        case Init.Fail<S>(ExitReason reason) -> new WorkerInput.Stop(reason, false);
      };
    } catch (Throwable thrown) {
      failure = thrown;
      return new WorkerInput.Stop(new ExitReason.Crashed(String.valueOf(thrown)), false);
    }
  }

  /**
   * A worker whose state cannot be stored is not to start, rather than fail at its first answer.
   */
  private Optional<ByteString> storable(S first) {
    try {
      return type.isMovable() ? Optional.of(codec().encodeState(type, first)) : Optional.empty();
    } catch (Exception e) {
      throw new IllegalStateException("its state cannot be stored: " + e.getMessage(), e);
    }
  }

  private WorkerInput encode() {
    try {
      return new WorkerInput.Encoded(codec().encodeState(type, state()));
    } catch (Exception e) {
      LOG.error("worker {}: its state cannot be stored", name(), e);
      return stop(new ExitReason.Crashed("its state cannot be stored: " + e));
    }
  }

  private WorkerInput merge(List<Branch> branches) {
    var merged = new ArrayList<Epoch>();
    var kept = new ArrayList<Epoch>();
    for (Branch branch : branches) {
      try {
        if (type.merge().isPresent()) {
          state = type.merge().get().apply(state(), codec().decodeState(type, branch.state()));
          merged.add(branch.epoch());
          continue;
        }
      } catch (Exception e) {
        LOG.warn("worker {}: a state of another part of the cluster cannot be merged", name(), e);
      }
      kept.add(branch.epoch());
    }
    return new WorkerInput.Merged(merged, kept);
  }

  private void takeName(Epoch by) {
    var _ =
        home.ports()
            .names()
            .supersedeAsync(name(), self().pid(), by.toText())
            .thenAccept(
                outcome ->
                    answer(
                        outcome instanceof Registration.Registered
                            ? new WorkerInput.Named()
                            : new WorkerInput.NotNamed()));
  }

  private void findOwner(Epoch mine) {
    Optional<Pid> owner =
        home.ports()
            .names()
            .claim(name())
            .filter(claim -> claim.isFencing(mine.toText()))
            .map(Claim::owner);
    if (owner.isPresent()) {
      inputs.add(new WorkerInput.OwnerFound(owner.get()));
    } else if (!home.isDesired().test(wish)) {
      inputs.add(new WorkerInput.Stop(new ExitReason.Shutdown("no longer wanted"), true));
    }
  }

  private void passOn(Pid to, int skipped) {
    List<Signal.Message> messages = new ArrayList<>(output.drop());
    messages.addAll(held().drain(skipped));
    self().sendThrough(Runnable::run);
    ProcessSystem system = self().system();
    for (Signal.Message message : messages) {
      // Whoever has given up may have repeated the call, and been answered by the other process.
      if (!system.dropIfExpired(message)
          && !(SignalGateway.of(system).deliver(self().pid(), to, message)
              instanceof SendResult.Delivered)) {
        self().refuse(message, new ExitReason.NoConnection(to.nodeName()));
      }
    }
  }

  /** Any thread may. */
  private void answer(WorkerInput input) {
    answers.add(input);
    send(self().system(), self().pid(), Wake.UP);
  }

  private void planTick() {
    WorkerMachine present = machine;
    long wake = present == null ? NEVER : present.wakeNanos();
    if (wake < tickNanos) {
      tickNanos = Math.max(wake, nowNanos() + TICK_NANOS);
      ProcessSystem system = self().system();
      Pid pid = self().pid();
      var _ =
          system
              .timers()
              .after(
                  Duration.ofNanos(tickNanos - nowNanos()),
                  () -> tell(system, pid, new WorkerInput.Tick()));
    }
  }

  private long nowNanos() {
    return self().system().ticker().nowNanos();
  }

  private MessageCodec codec() {
    return home.ports().messages();
  }

  private <A> GenServer<S, M> create(WorkerType<S, M, A> typed) throws Exception {
    var args = typed.args().cast(codec().decodeValue(typed.args(), wish.args()));
    return typed.factory().create(new PortsContext(name(), home.ports()), args);
  }

  boolean isFinal(ExitReason reason) {
    return switch (type.restart()) {
      case PERMANENT -> false;
      case TRANSIENT -> reason instanceof ExitReason.Normal;
      case TEMPORARY -> !reason.isRelinquished();
    };
  }

  private ProcessName name() {
    return wish.name();
  }

  private Object shown() {
    S present = state;
    return present == null ? name() : present;
  }

  private S state() {
    S present = state;
    if (present == null) {
      throw new IllegalStateException("invariant: a worker that acts has a state");
    }
    return present;
  }

  private HeldMessages held() {
    HeldMessages present = held;
    if (present == null) {
      throw new IllegalStateException("invariant: a worker that runs holds messages");
    }
    return present;
  }

  private ProcessContext self() {
    ProcessContext present = context;
    if (present == null) {
      throw new IllegalStateException("invariant: a worker that runs has a context");
    }
    return present;
  }

  @Override
  public String label() {
    return type.alias();
  }
}
