package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.HostedProcess;
import io.roster.core.internal.process.Labelled;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Machine;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.server.Follow;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.ExitReason.StateUnreachable;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.WorkerBoundary.OwnMessage;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The process of one worker. It wraps the {@link UserServer} in a {@link WorkerMachine}, which
 * decides when the server handles messages and when its output is sent. The package-private methods
 * are thread-safe unless they say otherwise.
 *
 * <p>It runs the machine without a {@code Host}: results of the store must overtake the mailbox,
 * and timers must not be reset for every message.
 *
 * <p>If a handler throws, the process exits and this object continues in a new one, its heir. The
 * machine, the record and the held messages and output stay, so a restart does not wait for the
 * store. This object's lock keeps an heir waiting until its predecessor is done.
 */
@SuppressWarnings("NullAway.Init") // start and init set the process and the machine
final class WorkerProcess<S, M, A>
    implements GenServer<Object, Object>, Labelled, UserCodeRuns.Assistant {

  static final ExitReason NOT_DESIRED = new ExitReason.Shutdown("no longer desired");

  private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);
  private static final ExitReason WRITE_UNCERTAIN =
      new ExitReason.Shutdown("replaced during a write that may have been stored");
  private static final String MDC_KEY = "worker";
  private static final Duration WAKE_TIMEOUT = Duration.ofMillis(250);
  private static final long TIMER_MIN_NANOS = 1_000_000;

  /**
   * A restart that fails by itself within this time has not started. Others are not a busy loop.
   */
  private static final long START_NANOS = Duration.ofMillis(50).toNanos();

  /** How long a failed caller waits for the heir's name, so that its next call finds that name. */
  private static final long RENAME_MILLIS = 250;

  /** Called on any thread. */
  interface Listener {
    void onEvent(WorkerProcess<?, ?, ?> process, Event event);

    /** The process has exited, and an heir continues. */
    void onRestart(WorkerProcess<?, ?, ?> process, ExitReason reason);

    /** The last process has exited. */
    void onExit(WorkerProcess<?, ?, ?> process, ExitReason reason);
  }

  private enum Wake {
    RESULT,
    TICK,
    /** Follows the messages that an heir has inherited. */
    INHERITED
  }

  /** A failed handler, until the process exits. */
  private record Crash(Object item, Throwable thrown) {}

  private final FleetContext fleet;
  private final ProcessSystem system;
  private final ProcessName name;
  private final DesiredWorker desired;
  private final WorkerType<S, M, A> type;
  private final Function<Pid, WorkerSetup> setup;
  private final Listener listener;
  private final WorkerClock clock;
  private final UserServer<S, M, A> server;
  private final HeldMessages held;
  private final MessageMeter meter;
  private final HeldOutput output;
  private final WorkerBoundary boundary;
  private final UserCodeRuns runs;
  private final OpenCalls calls;

  /** Results of the store and the names, added by any thread. */
  private final Queue<WorkerInput> asyncResults = new ConcurrentLinkedQueue<>();

  /** Immediate results of effects. */
  private final Queue<WorkerInput> results = new ArrayDeque<>();

  private ProcessContext self;
  private HostedProcess hosted;
  private WorkerMachine machine;
  private boolean isServing;
  private boolean isRefusing;
  private long handled;
  private int postponed;
  private long idleTimeoutNanos = Machine.NEVER;
  private long tickNanos = Machine.NEVER;
  private Timers.Scheduled tick = () -> false;

  /** The message or signal whose handler runs. */
  private @Nullable Object current;

  /** What the running code of the server handles. */
  private Origin origin = Origin.INIT;

  private @Nullable Crash crash;

  /** Whether the mailbox has messages from before the last restart. They are held first. */
  private boolean isInheriting;

  /** The number of the last message whose handler failed. */
  private long failedNumber;

  /** The exit reason of the previous process. */
  private ExitReason lastCrash = ExitReason.killed();

  /** Completes when the last heir has the name. */
  private @Nullable CompletableFuture<Boolean> renamed;

  /** When an heir started its server. */
  private long restartNanos;

  /** Whether another process may have got the held messages. */
  private boolean hasEncodedBacklog;

  /** Thrown by the server, and rethrown after the last good state is stored. */
  private @Nullable Throwable failure;

  private volatile Pid pid;
  private volatile boolean hasServed;
  private volatile boolean hasFailedToStart;
  private volatile @Nullable ExitReason exitReason;
  private volatile @Nullable Epoch epoch;

  WorkerProcess(
      FleetContext fleet,
      DesiredWorker desired,
      WorkerType<S, M, A> type,
      Function<Pid, WorkerSetup> setup,
      Listener listener) {
    this.fleet = fleet;
    this.desired = desired;
    this.type = type;
    this.setup = setup;
    this.listener = listener;
    system = fleet.system;
    name = desired.name();
    clock = new WorkerClock(system, fleet.part);
    runs = new UserCodeRuns(fleet, name, this);
    calls = new OpenCalls(fleet);
    server = new UserServer<>(fleet, type, desired, calls::addRestored);
    held = new HeldMessages(system, fleet.ports.messages());
    meter = new MessageMeter(fleet.meters.ofType(type.alias()));
    output = new HeldOutput(type.durability().holdsAnswers());
    boundary = new WorkerBoundary(fleet, this, output, !type.durability().holdsAnswers());
  }

  synchronized void start() {
    runAs(spawn());
  }

  private Pid spawn() {
    return begin(system, StartOptions.DEFAULT.withMailboxMax(type.mailboxMax())).pid();
  }

  private void runAs(Pid process) {
    pid = process;
    system.whenExited(
        process,
        reason -> {
          if (process.equals(pid)) {
            listener.onExit(this, reason);
          }
        });
  }

  ProcessName name() {
    return name;
  }

  /** Changes with each restart. */
  Pid pid() {
    return pid;
  }

  /** The sender is the process itself, so a full mailbox accepts the message. */
  void send(Object message) {
    Pid to = pid;
    var _ = SignalGateway.of(system).deliver(to, to, new Signal.Message(message));
  }

  /** Whether the last process has taken a message from another one. */
  boolean hasServed() {
    return hasServed;
  }

  /** Whether the process ends because {@code init}, or what it has set off, has failed. */
  boolean hasFailedToStart() {
    return hasFailedToStart;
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
  public synchronized Init<Object> init(ProcessContext self) {
    this.self = self;
    hosted = new HostedProcess(self);
    self.setLabel(name.value());
    if (isInheriting) {
      postponed = 0;
      return Init.ok(name);
    }
    hosted.setBoundary(boundary);
    machine = new WorkerMachine(setup.apply(self.pid()));
    return Init.<Object>ok(name).thenContinue(new WorkerInput.Start());
  }

  @Override
  public Next<Object> handle(Object message, Object unused) throws Exception {
    return switch (message) {
      case WorkerInput _, Wake _ -> receive(message, Origin.PROCESS);
      case OwnMessage own when isVoid(own) -> {
        calls.lostWith(own.body()).ifPresent(call -> calls.fail(hosted, call, lastCrash));
        yield next();
      }
      case OwnMessage own -> receive(self.envelope(own.body()), own.origin());
      default -> receive(self.envelope(message), Origin.OTHERS);
    };
  }

  /** Whether it has ended with an earlier process, or a failed handler has sent it. */
  private boolean isVoid(OwnMessage own) {
    return !own.from().equals(pid)
        && (own.origin() == Origin.PROCESS || own.number() == failedNumber);
  }

  @Override
  public Next<Object> handleSignal(ServerSignal signal, Object unused) throws Exception {
    if (signal instanceof ServerSignal.IdleTimeout) {
      idleTimeoutNanos = Machine.NEVER;
    }
    return receive(signal, Origin.PROCESS);
  }

  @SuppressWarnings("ReferenceEquality") // two messages may be equal
  private Next<Object> receive(Object item, Origin cause) throws Exception {
    try (var _ = MDC.putCloseable(MDC_KEY, name.value())) {
      if (item == Wake.TICK) {
        tickNanos = Machine.NEVER;
        performAll(machine.tick(clock.now()));
      } else if (item == Wake.INHERITED) {
        isInheriting = false;
      } else if (item instanceof WorkerInput input) {
        feed(input);
      } else if (item != Wake.RESULT) {
        held.add(item, cause);
        if (!isServing) {
          meter.hold(item);
        }
      }
      feedAsyncResults();
      if (isRefusing) {
        held.drain(0).forEach(call -> self.refuse(call, new StateUnreachable(name)));
      }
      if (mayServe() && !server.isStarted()) {
        restartServer();
      }
      while (mayServe()) {
        Object next = held.next();
        if (next == null) {
          break;
        }
        serve(next, next == item);
        if (crash != null) {
          return exitToHeir(crash);
        }
        feedAsyncResults();
      }
    }
    return next();
  }

  private boolean mayServe() {
    return isServing && !isInheriting && exitReason == null;
  }

  private Next<Object> next() throws Exception {
    Object visibleState = server.state().<Object>map(state -> state).orElse(name);
    ExitReason reason = exitReason;
    if (reason != null) {
      if (!hasEncodedBacklog) {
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
      var _ = tick.cancel();
      tick = clock.timers().after(Duration.ofNanos(tickNanos - now), () -> wake(Wake.TICK));
    }
  }

  @Override
  public void terminate(ExitReason reason, Object unused) throws Exception {
    var _ = tick.cancel();
    // After a move, only the new process may reply to the callers in the state.
    self.sendThrough(reason instanceof ExitReason.Moved ? _ -> {} : Runnable::run);
    try (var _ = MDC.putCloseable(MDC_KEY, name.value())) {
      server.terminate(reason);
    }
  }

  // Messages

  /** A message that was held is not fresh: its tracing span has ended, so it needs a new one. */
  private void serve(Object item, boolean isFresh) {
    origin = held.takeOrigin(item);
    if (origin == Origin.OTHERS && !hasServed) {
      hasServed = true;
    }
    long startNanos = meter.begin(item);
    if (machine.phase() == Phase.IDLE) {
      feed(new WorkerInput.Called()); // the handler may wait for this worker's name
    }
    output.begin(handled + 1);
    Next<S> next;
    try {
      next = runHandler(item, isFresh);
      // Not inside the run: a write must not contain a message that the machine has not counted.
      accept(next.state());
    } catch (Throwable thrown) {
      var _ = boundary.takeExcess();
      onFailure(item, thrown);
      return;
    }
    if (item instanceof Signal.Message message && type.durability().holdsAnswers()) {
      output.remember(message);
    }
    meter.end(item, startNanos, output);
    feed(new WorkerInput.Handled(++handled));
    if (!type.isMovable()) {
      calls.addIfDeferred(item, hosted);
    }
    switch (next) {
      case Next.Proceed<S>(S _, Follow follow) -> follow(follow);
      case Next.Unhandled<S> _ -> reportUnhandled(item);
      case Next.Stop<S>(ExitReason reason, S _) -> feed(stop(reason));
    }
  }

  /** If output waits for a write, a message and its continuations succeed or fail together. */
  private Next<S> runHandler(Object item, boolean isFresh) throws Exception {
    current = item;
    enterUserCode();
    try {
      Next<S> next =
          !isFresh && item instanceof Signal.Message late && late.isTraced()
              ? system.tracing().handle(late.body(), late.traceparent(), () -> server.handle(item))
              : server.handle(item);
      while (next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more))
          && system.isAlive(self.pid())) {
        if (type.durability().holdsAnswers()) {
          server.continueWith(after);
        } else {
          accept(after);
          output.flush();
        }
        next = server.handle(new Signal.Message(more));
      }
      return next;
    } finally {
      runs.leave();
      current = null;
    }
  }

  private void accept(S state) {
    Optional<String> excess = boundary.takeExcess();
    if (excess.isPresent()) {
      throw new IllegalStateException("the reply cannot be sent: " + excess.get());
    }
    server.accept(state);
  }

  /** Whether the handler of this call runs, and its changes can be discarded. */
  boolean canUndo(Alias call) {
    return type.isMovable()
        && current instanceof Signal.Message message
        && new Ref(call.node(), call.id()).equals(message.monitor());
  }

  /** Confined to the process. */
  Origin origin() {
    return origin;
  }

  /** Where a call to this worker is. Confined to the process. */
  CallProbes.Position positionOf(Ref call) {
    if (!hosted.isAwaited(call)) {
      return CallProbes.Position.ELSEWHERE;
    }
    if (current instanceof Signal.Message message && call.equals(message.monitor())) {
      return CallProbes.Position.BEING_HANDLED;
    }
    return held.hasCall(call) || hosted.hasQueued(call)
        ? CallProbes.Position.QUEUED
        : CallProbes.Position.ELSEWHERE;
  }

  private void follow(Follow follow) {
    switch (follow) {
      case Follow.IdleAfter(Duration timeout) ->
          idleTimeoutNanos = system.ticker().nowNanos() + timeout.toNanos();
      case Follow.Nothing _ -> idleTimeoutNanos = Machine.NEVER;
      case Follow.Continue(Object message) -> held.addContinuation(message);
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

  // Failed handlers

  private void onFailure(Object item, Throwable thrown) {
    output.dropCurrent();
    ExitReason reason =
        thrown instanceof ProcessExit exit
            ? exit.reason()
            : new ExitReason.Crashed(String.valueOf(thrown));
    boolean isLoop =
        origin == Origin.PROCESS
            && !hasServed
            && failedNumber > 0
            && system.ticker().nowNanos() - restartNanos < START_NANOS;
    hasFailedToStart = !reason.isExpected() && (origin == Origin.INIT || isLoop);
    boolean continues =
        !hasFailedToStart && !isFinal(reason) && !reason.isExpected() && !reason.isRelinquished();
    try {
      server.rollBack();
    } catch (RuntimeException e) {
      thrown.addSuppressed(e);
      continues = false;
    }
    if (continues && system.isAlive(self.pid())) {
      crash = new Crash(item, thrown);
    } else {
      failure = thrown;
      feed(stop(reason));
    }
  }

  private Next<Object> exitToHeir(Crash cause) {
    crash = null;
    HostedProcess exiting = hosted;
    ExitReason reason = terminateServer(exiting.reasonFor(cause.thrown));
    failedNumber = ++handled;
    feed(new WorkerInput.Handled(handled));
    lastCrash = reason;
    List<Alias> failed = failedCalls(cause.item);
    var named = new CompletableFuture<Boolean>();
    renamed = named;
    idleTimeoutNanos = Machine.NEVER;
    hasServed = false;
    isInheriting = true;
    synchronized (this) {
      exiting.exitToHeir(
          reason,
          this::spawn,
          calls::isRestored,
          heir -> {
            runAs(heir);
            send(Wake.INHERITED);
            listener.onRestart(this, reason);
          });
    }
    var _ =
        named
            .completeOnTimeout(false, RENAME_MILLIS, TimeUnit.MILLISECONDS)
            .thenRun(() -> failed.forEach(call -> calls.fail(exiting, call, reason)));
    return Next.stop(reason, name);
  }

  /** The call of the failed message, and those whose reply address ends with the process. */
  private List<Alias> failedCalls(Object item) {
    var failed = new ArrayList<>(calls.takeDeferred(hosted));
    calls.callerOf(item).ifPresent(failed::add);
    var dropped = new ArrayList<>(held.keepOnlyOthers());
    for (Object message : hosted.timerMessages()) {
      dropped.add(message instanceof OwnMessage own ? own.body() : message);
    }
    dropped.forEach(body -> calls.lostWith(body).ifPresent(failed::add));
    return failed;
  }

  /** What {@code terminate} sends is held like the output of a message. */
  private ExitReason terminateServer(ExitReason reason) {
    enterUserCode();
    try {
      server.terminate(reason);
      return reason;
    } catch (Throwable thrown) {
      return hosted.reasonFor(thrown);
    } finally {
      runs.leave();
    }
  }

  private void restartServer() {
    calls.forgetRestored();
    WorkerInput result = load(server.encoded());
    restartNanos = system.ticker().nowNanos();
    hasFailedToStart = result instanceof WorkerInput.Stop;
    feed(result instanceof WorkerInput.Loaded ? new WorkerInput.Restarted() : result);
  }

  // The runtime beside user code

  private void enterUserCode() {
    runs.enter(hosted);
    // Either this sees a result, or the thread that adds it sees the run.
    if (!asyncResults.isEmpty()) {
      runs.requestAssist();
    }
  }

  @Override
  public void assist() {
    if (machine.phase() != Phase.RUNNING) {
      return;
    }
    for (var pending = asyncResults.iterator(); pending.hasNext(); ) {
      WorkerInput result = pending.next();
      if (machine.allowsDuringHandler(result)) {
        pending.remove();
        feed(result);
      }
    }
    performAll(machine.tickDuringHandler(clock.now()));
  }

  @Override
  public void stopHolding() {
    if (!type.durability().holdsAnswers()) {
      output.stopHolding();
    }
  }

  private void wake(Wake cause) {
    send(cause);
    runs.requestAssist();
  }

  // The machine

  private void addAsyncResult(WorkerInput result) {
    asyncResults.add(result);
    wake(Wake.RESULT);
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
      case WorkerEffect.Encode() ->
          results.add(new WorkerInput.Encoded(server.encoded().orElseThrow()));
      case WorkerEffect.Release(long count) -> output.release(count);
      case WorkerEffect.Merge(var branches) -> results.add(merge(branches));
      case WorkerEffect.Send(var to, var message) -> fleet.send(to.name(), message);
      case WorkerEffect.EncodeBacklog() -> {
        hasEncodedBacklog = true;
        results.add(new WorkerInput.BacklogEncoded(held.encode(this::refuseUnmovable)));
      }
      case WorkerEffect.AddBacklog(var messages) -> held.addBacklog(messages, calls::addRestored);
      case WorkerEffect.FindOwner(Epoch own) -> findOwner(own);
      case WorkerEffect.Forward(Pid to, int skipped, long uncertain) ->
          forward(to, skipped, uncertain);
      case WorkerEffect.Exit(ExitReason reason) -> exitReason = reason;
      case Event event -> {
        LOG.debug("worker {} {}: {}", name, self.pid(), event);
        listener.onEvent(this, event);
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
    origin = Origin.INIT;
    Init<S> init;
    enterUserCode();
    try {
      self.setLabel(name.value());
      init = server.start(self, stored, output);
    } catch (Throwable thrown) {
      failure = thrown;
      return new WorkerInput.Stop(new ExitReason.Crashed(String.valueOf(thrown)), false);
    } finally {
      runs.leave();
    }
    return switch (init) {
      case Init.Ok<S>(S _, Follow follow) -> {
        follow(follow);
        yield new WorkerInput.Loaded(server.encoded());
      }
      case Init.Ignore<S>() -> new WorkerInput.Ignored();
      case Init.Stop<S>(ExitReason reason) -> new WorkerInput.Stop(reason, false);
      case Init.Fail<S>(ExitReason reason) -> new WorkerInput.Stop(reason, false);
    };
  }

  private WorkerInput merge(List<Branch> branches) {
    var merged = new ArrayList<Epoch>();
    var kept = new ArrayList<Epoch>();
    for (Branch branch : branches) {
      try {
        if (server.merge(branch.state())) {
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

  private void refuseUnmovable(Signal.Message message, String why) {
    Ref caller = message.monitor();
    if (caller != null) {
      fleet.probes.refuse(
          OpenCalls.addressOf(caller),
          "worker %s moved, and the message cannot be encoded: %s".formatted(name, why));
    }
  }

  private void registerName(Epoch by) {
    var registration = fleet.ports.names().supersedeAsync(name, self.pid(), by.toText());
    CompletableFuture<Boolean> named = renamed;
    renamed = null;
    if (named != null) {
      var _ = registration.thenRun(() -> named.complete(true));
    }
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
