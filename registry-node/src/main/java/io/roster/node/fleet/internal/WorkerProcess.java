package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.Labelled;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Machine;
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
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.WorkerEffect;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerMachine;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.node.internal.metrics.MessageMeter;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The process of one worker. It wraps the user's server in a {@link WorkerMachine}, which decides
 * when the server handles messages and when its output is sent. The package-private methods are
 * thread-safe.
 *
 * <p>It runs the machine without a {@code Host}: results of the store must overtake the mailbox,
 * and timers must not be reset for every message.
 */
@SuppressWarnings("NullAway.Init") // init sets self and machine
final class WorkerProcess<S, M, A> implements GenServer<Object, Object>, Labelled {
  static final ExitReason NOT_DESIRED = new ExitReason.Shutdown("no longer desired");

  private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);
  private static final ExitReason WRITE_UNCERTAIN =
      new ExitReason.Shutdown("replaced during a write that may have been stored");
  private static final String MDC_KEY = "worker";
  private static final Duration WAKE_TIMEOUT = Duration.ofMillis(250);
  private static final long TIMER_MIN_NANOS = 1_000_000;

  private enum Wake {
    RESULT,
    TICK
  }

  private final FleetContext fleet;
  private final ProcessSystem system;
  private final MessageCodec codec;
  private final ProcessName name;
  private final DesiredWorker desired;
  private final WorkerType<S, M, A> type;
  private final Function<Pid, WorkerSetup> setup;
  private final BiConsumer<Pid, Event> listener;
  private final WorkerClock clock;
  private final HeldMessages held;
  private final MessageMeter meter;
  private final HeldOutput output = new HeldOutput();

  /** Results of the store and the names, added by any thread. */
  private final Queue<WorkerInput> asyncResults = new ConcurrentLinkedQueue<>();

  /** Immediate results of effects. */
  private final Queue<WorkerInput> results = new ArrayDeque<>();

  private ProcessContext self;
  private WorkerMachine machine;
  private @Nullable GenServer<S, M> server;
  private @Nullable S state;
  private boolean isServing;
  private boolean isRefusing;
  private long handled;
  private int postponed;
  private long idleTimeoutNanos = Machine.NEVER;
  private long tickNanos = Machine.NEVER;
  private Timers.Scheduled tick = () -> false;

  /** Whether another process may have got the held messages. */
  private boolean hasEncodedBacklog;

  /** Thrown by the server, and rethrown after the preceding state is stored. */
  private @Nullable Throwable failure;

  private volatile @Nullable ExitReason exitReason;
  private volatile @Nullable Epoch epoch;

  WorkerProcess(
      FleetContext fleet,
      DesiredWorker desired,
      WorkerType<S, M, A> type,
      Function<Pid, WorkerSetup> setup,
      BiConsumer<Pid, Event> listener) {
    this.fleet = fleet;
    this.desired = desired;
    this.type = type;
    this.setup = setup;
    this.listener = listener;
    system = fleet.system;
    codec = fleet.ports.messages();
    name = desired.name();
    clock = new WorkerClock(system, fleet.part);
    held = new HeldMessages(system, codec);
    meter = new MessageMeter(fleet.meters.ofType(type.alias()));
  }

  /** The sender is the process itself, so a full mailbox accepts the message. */
  void send(Pid pid, Object message) {
    var _ = SignalGateway.of(system).deliver(pid, pid, new Signal.Message(message));
  }

  /** Empty unless the process has decided to exit. */
  Optional<ExitReason> exitReason() {
    return Optional.ofNullable(exitReason);
  }

  /** The last epoch with which the process tried to open its record. */
  Optional<Epoch> epoch() {
    return Optional.ofNullable(epoch);
  }

  /** Whether the worker must not restart after this exit. */
  boolean isFinal(ExitReason reason) {
    return switch (type.restart()) {
      case PERMANENT -> false;
      case TRANSIENT -> reason instanceof ExitReason.Normal;
      case TEMPORARY -> !reason.isRelinquished();
    };
  }

  @Override
  public String label() {
    return type.alias();
  }

  @Override
  public Init<Object> init(ProcessContext self) {
    this.self = self;
    self.setLabel(name.value());
    machine = new WorkerMachine(setup.apply(self.pid()));
    return Init.<Object>ok(name).thenContinue(new WorkerInput.Start());
  }

  @Override
  public Next<Object> handle(Object message, Object unused) throws Exception {
    boolean isInternal = message instanceof WorkerInput || message instanceof Wake;
    return receive(isInternal ? message : self.envelope(message));
  }

  @Override
  public Next<Object> handleSignal(ServerSignal signal, Object unused) throws Exception {
    if (signal instanceof ServerSignal.IdleTimeout) {
      idleTimeoutNanos = Machine.NEVER;
    }
    return receive(signal);
  }

  @SuppressWarnings("ReferenceEquality") // two messages may be equal
  private Next<Object> receive(Object item) throws Exception {
    try (var _ = MDC.putCloseable(MDC_KEY, name.value())) {
      if (item == Wake.TICK) {
        tickNanos = Machine.NEVER;
        performAll(machine.tick(clock.now()));
      } else if (item instanceof WorkerInput input) {
        feed(input);
      } else if (item != Wake.RESULT) {
        held.add(item);
        if (!isServing) {
          meter.hold(item);
        }
      }
      feedAsyncResults();
      if (isRefusing) {
        held.drain(0).forEach(call -> self.refuse(call, new StateUnreachable(name)));
      }
      while (isServing && exitReason == null) {
        Object next = held.next();
        if (next == null) {
          break;
        }
        serve(next, next == item);
        feedAsyncResults();
      }
    }
    return next();
  }

  private Next<Object> next() throws Exception {
    Object visibleState = state == null ? name : state;
    ExitReason reason = exitReason;
    if (reason != null) {
      if (type.isPerId() && !hasEncodedBacklog) {
        // These calls have not run, so their senders try the next process.
        held.drain(0).forEach(call -> self.refuse(call, ExitReason.noProcess()));
      }
      return switch (failure) {
        case null -> Next.stop(reason, visibleState);
        case Error error -> throw error;
        case Exception exception -> throw exception;
        default -> throw new IllegalStateException(failure);
      };
    }
    if (held.size() == 0) {
      meter.onNothingHeld();
    }
    if (postponed != held.size() + output.size()) {
      postponed = held.size() + output.size();
      var _ = self.postponed(postponed);
    }
    scheduleTick();
    // Internal messages also cancel the idle timeout, so set the remaining time again.
    return idleTimeoutNanos == Machine.NEVER
        ? Next.proceed(visibleState)
        : Next.proceed(visibleState)
            .withIdleTimeout(
                Duration.ofNanos(Math.max(0, idleTimeoutNanos - system.ticker().nowNanos())));
  }

  private void scheduleTick() {
    long wakeNanos = machine.wakeNanos();
    if (wakeNanos < tickNanos) {
      long now = clock.now();
      tickNanos = Math.max(wakeNanos, now + TIMER_MIN_NANOS);
      Pid pid = self.pid();
      var _ = tick.cancel();
      tick = clock.timers().after(Duration.ofNanos(tickNanos - now), () -> send(pid, Wake.TICK));
    }
  }

  @Override
  public void terminate(ExitReason reason, Object unused) throws Exception {
    var _ = tick.cancel();
    if (server != null && state != null) {
      // After a move, only the new process may reply to the callers in the state.
      self.sendThrough(reason instanceof ExitReason.Moved ? _ -> {} : Runnable::run);
      try (var _ = MDC.putCloseable(MDC_KEY, name.value())) {
        server.terminate(reason, state);
      }
    }
  }

  /** A message that was held is not fresh: its tracing span has ended, so it needs a new one. */
  private void serve(Object item, boolean isFresh) {
    long startNanos = meter.begin(item);
    if (machine.phase() == Phase.IDLE) {
      feed(new WorkerInput.Called()); // the handler may wait for this worker's name
    }
    output.begin(handled + 1);
    Next<S> next;
    try {
      next =
          !isFresh && item instanceof Signal.Message late && late.isTraced()
              ? system.tracing().handle(late.body(), late.traceparent(), () -> dispatch(item))
              : dispatch(item);
      while (next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more))
          && system.isAlive(self.pid())) {
        state = after;
        next = dispatch(new Signal.Message(more));
      }
      state = next.state();
    } catch (Throwable thrown) { // the output of this message is never released
      failure = thrown;
      feed(stop(new ExitReason.Crashed(String.valueOf(thrown))));
      return;
    }
    if (item instanceof Signal.Message message && type.durability().holdsAnswers()) {
      output.remember(message);
    }
    meter.end(item, startNanos, type.durability().holdsAnswers() ? output : Runnable::run);
    feed(new WorkerInput.Handled(++handled));
    switch (next) {
      case Next.Proceed<S>(S _, Follow follow) -> follow(follow);
      case Next.Unhandled<S> _ -> reportUnhandled(item);
      case Next.Stop<S>(ExitReason reason, S _) -> feed(stop(reason));
    }
  }

  private Next<S> dispatch(Object item) throws Exception {
    GenServer<S, M> loaded = requireNonNull(server);
    S current = requireNonNull(state);
    if (!(item instanceof Signal.Message message)) {
      return loaded.handleSignal((ServerSignal) item, current);
    }
    return type.messages().isInstance(message.body())
        ? loaded.handle(type.messages().cast(message.body()), current)
        : loaded.handleSignal(new ServerSignal.Stray(message.body()), current);
  }

  private void follow(Follow follow) {
    switch (follow) {
      case Follow.IdleAfter(Duration timeout) ->
          idleTimeoutNanos = system.ticker().nowNanos() + timeout.toNanos();
      case Follow.Nothing _ -> idleTimeoutNanos = Machine.NEVER;
      case Follow.Continue(Object message) -> held.addFirst(message);
    }
  }

  private void reportUnhandled(Object item) {
    idleTimeoutNanos = Machine.NEVER;
    Object body =
        switch (item) {
          case Signal.Message message -> message.body();
          case ServerSignal.Stray(Object message) -> message;
          default -> item;
        };
    system.report(new ProcessReport.UnexpectedMessage(self.pid(), self.label(), body));
  }

  private WorkerInput stop(ExitReason reason) {
    return new WorkerInput.Stop(reason, isFinal(reason));
  }

  private void addAsyncResult(WorkerInput result) {
    asyncResults.add(result);
    send(self.pid(), Wake.RESULT);
  }

  private void feedAsyncResults() {
    for (var result = asyncResults.poll(); result != null; result = asyncResults.poll()) {
      feed(result);
    }
  }

  private void feed(WorkerInput input) {
    clock.onInput(input);
    performAll(machine.handle(input, clock.now()));
  }

  private void performAll(List<WorkerEffect> effects) {
    if (clock.follow(machine.phase())) {
      tickNanos = Machine.NEVER;
    }
    effects.forEach(this::perform);
    if (!results.isEmpty()) {
      feed(results.remove());
    }
  }

  private void perform(WorkerEffect effect) {
    switch (effect) {
      case WorkerEffect.Submit(var operation) -> submit(operation);
      case WorkerEffect.Refuse() -> {
        isRefusing = true;
        self.setLabel(name + ", state cannot be reached");
      }
      case WorkerEffect.Load(var stored) -> results.add(load(stored));
      case WorkerEffect.RegisterName(Epoch by) -> registerName(by);
      case WorkerEffect.ReleaseName() -> fleet.ports.names().unregisterAsync(name, self.pid());
      case WorkerEffect.Resume() -> isServing = true;
      case WorkerEffect.Suspend() -> isServing = false;
      case WorkerEffect.Encode() -> results.add(encode());
      case WorkerEffect.Release(long count) -> output.release(count);
      case WorkerEffect.Merge(var branches) -> results.add(merge(branches));
      case WorkerEffect.Send(var to, var message) -> fleet.send(to.name(), message);
      case WorkerEffect.EncodeBacklog() -> {
        hasEncodedBacklog = true;
        results.add(new WorkerInput.BacklogEncoded(held.encode()));
      }
      case WorkerEffect.AddBacklog(var messages) -> held.addBacklog(messages);
      case WorkerEffect.FindOwner(Epoch own) -> findOwner(own);
      case WorkerEffect.Forward(Pid to, int skipped, long uncertain) ->
          forward(to, skipped, uncertain);
      case WorkerEffect.Exit(ExitReason reason) -> exitReason = reason;
      case Event event -> {
        LOG.debug("worker {} {}: {}", name, self.pid(), event);
        listener.accept(self.pid(), event);
      }
    }
  }

  private void submit(RecordOperation operation) {
    if (operation instanceof RecordOperation.Open open) {
      epoch = open.epoch();
    }
    fleet.ports.records().submit(operation, it -> addAsyncResult(new WorkerInput.Answered(it)));
  }

  private WorkerInput load(Optional<ByteString> stored) {
    isRefusing = false;
    self.setLabel(name.value());
    try {
      A args = type.args().cast(codec.decodeValue(type.args(), desired.args()));
      var context = new NodeWorkerContext(fleet, name, type.idOf(name).orElse(name.value()));
      GenServer<S, M> created = type.factory().create(context, args);
      return switch (created.init(self)) {
        case Init.Ok<S>(S first, Follow follow) -> {
          server = created;
          Optional<ByteString> initial = stored.or(() -> encodeInitial(first));
          state = stored.isPresent() ? codec.decodeState(type, stored.get()) : first;
          // A continuation applies only to the state that init created.
          if (stored.isEmpty() || follow instanceof Follow.IdleAfter) {
            follow(follow);
          }
          if (type.durability().holdsAnswers()) {
            self.sendThrough(output);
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

  /** A state that cannot be stored fails the start instead of the first reply. */
  private Optional<ByteString> encodeInitial(S first) {
    try {
      return type.isMovable() ? Optional.of(codec.encodeState(type, first)) : Optional.empty();
    } catch (Exception e) {
      throw new IllegalStateException("its state cannot be stored: " + e.getMessage(), e);
    }
  }

  private WorkerInput encode() {
    try {
      return new WorkerInput.Encoded(codec.encodeState(type, requireNonNull(state)));
    } catch (Exception e) {
      LOG.error("worker {}: its state cannot be stored", name, e);
      return stop(new ExitReason.Crashed("its state cannot be stored: " + e));
    }
  }

  private WorkerInput merge(List<Branch> branches) {
    var merged = new ArrayList<Epoch>();
    var kept = new ArrayList<Epoch>();
    for (Branch branch : branches) {
      try {
        if (type.merge().isPresent()) {
          S other = codec.decodeState(type, branch.state());
          state = type.merge().get().apply(requireNonNull(state), other);
          merged.add(branch.epoch());
          continue;
        }
      } catch (Exception e) {
        LOG.warn("worker {}: cannot merge the state from the other side of a split", name, e);
      }
      kept.add(branch.epoch());
    }
    return new WorkerInput.Merged(merged, kept);
  }

  private void registerName(Epoch by) {
    var registration = fleet.ports.names().supersedeAsync(name, self.pid(), by.toText());
    var _ =
        registration.thenAccept(
            result ->
                addAsyncResult(
                    result instanceof Registration.Registered
                        ? new WorkerInput.NameRegistered()
                        : new WorkerInput.NameLost()));
  }

  private void findOwner(Epoch own) {
    var later = fleet.ports.names().claim(name).filter(claim -> claim.isFencing(own.toText()));
    if (later.isPresent()) {
      // Without a link, forwarded messages would be lost. The machine asks again.
      if (fleet.isReachable(later.get().owner())) {
        results.add(new WorkerInput.OwnerFound(later.get().owner()));
      }
    } else if (!fleet.table.isDesired(name, desired.generation())) {
      results.add(new WorkerInput.Stop(NOT_DESIRED, true));
    } else if (type.isPerId() && machine.phase() == Phase.REPLACED) {
      // The successor may be idle, and this process has messages for it.
      var _ = fleet.api.locate(name, Optional.of(self.pid()), WAKE_TIMEOUT);
    }
  }

  private void forward(Pid to, int skipped, long uncertain) {
    self.sendThrough(Runnable::run);
    output.forget(uncertain).forEach(call -> self.refuse(call, WRITE_UNCERTAIN));
    var messages = new ArrayList<>(output.drop(uncertain));
    messages.addAll(held.drain(skipped));
    for (Signal.Message message : messages) {
      // A caller that timed out may already have retried the call on the new process.
      if (!system.dropIfExpired(message)
          && !(SignalGateway.of(system).deliver(self.pid(), to, message)
              instanceof SendResult.Delivered)) {
        self.refuse(message, new ExitReason.NoConnection(to.nodeName()));
      }
    }
  }
}
