package io.roster.node.fleet.internal.host.process;

import static java.util.Objects.requireNonNullElseGet;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.Labelled;
import io.roster.core.internal.process.HostedProcess;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.machine.Machine;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.common.internal.meters.MessageMeter;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.CallerPort;
import io.roster.node.fleet.internal.activation.CodeRun.Origin;
import io.roster.node.fleet.internal.activation.Handlers;
import io.roster.node.fleet.internal.activation.HeldMessages;
import io.roster.node.fleet.internal.activation.HeldOutput;
import io.roster.node.fleet.internal.activation.LoopPort;
import io.roster.node.fleet.internal.activation.ProcessPort;
import io.roster.node.fleet.internal.activation.WorkerLoop;
import io.roster.node.fleet.internal.host.limit.HeapWatch;
import io.roster.node.fleet.internal.host.routing.CallProbes;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The process that runs a {@link WorkerLoop}: gives it the mailbox, and is replaced when a handler
 * throws. This object's lock keeps the new process waiting until the old one is done.
 */
@SuppressWarnings("NullAway.Init") // start and init set the process
public final class WorkerProcess
    implements GenServer<Object, Object>, ProcessPort, ExitHook, Labelled {
  private static final String MDC_KEY = "worker";

  /** How long a move waits for the old process. A call with the default timeout outlasts it. */
  private static final Duration MOVE_EXIT_MAX = Duration.ofSeconds(3);

  /** What the workers' processes of a node share. */
  public record Shared(
      ProcessSystem system,
      SignalGateway gateway,
      FailureLog log,
      ActivationPorts ports,
      Envelopes envelopes,
      CallProbes probes,
      HandlerWatch handlers,
      HeapWatch heap,
      int messageBytesMax,
      NodeWorkerContext.Services services) {}

  /** Work for the loop, which runs in order with the messages. */
  record Task(Runnable action) {}

  private record Exit(ExitReason reason, @Nullable Throwable thrown) {}

  final Shared shared;
  private final Activation activation;
  private final WorkerType<?, ?, ?> type;
  private final HeldMessages held = new HeldMessages();
  private final HeldOutput output;
  private final Handlers<?> handlers;
  private final WorkerLoop<?> loop;
  private final OpenCalls calls;
  private final UserCodeRuns runs;
  private final MessageMeter meter;

  private volatile Pid pid;
  private ProcessContext self;
  HostedProcess hosted;

  /** The crashed process, until the loop holds all messages that it has left. */
  private volatile @Nullable Pid predecessor;

  /** Null unless the start of this process has begun others. */
  private volatile @Nullable StartChildren children;

  private @Nullable Exit exit;
  private int postponed;
  private long idleTimeoutNanos = Machine.NEVER;
  private volatile long weight;
  private volatile boolean isPinned;

  private WorkerProcess(Shared shared, Activation activation, WorkerType<?, ?, ?> type) {
    this.shared = shared;
    this.activation = activation;
    this.type = type;
    meter = new MessageMeter(shared.services.meters().ofType(type.alias()));
    output = new HeldOutput(type.durability().holdsAnswers());
    calls = new OpenCalls(this, activation, held, output);
    loop = new WorkerLoop<>(activation, type, shared.ports, this, held, output);
    handlers = loop.handlers;
    runs = new UserCodeRuns(this, handlers);
  }

  /** Starts it outside the sender's process, which would become the worker's parent. */
  public static LoopPort start(Shared shared, Activation activation, WorkerType<?, ?, ?> type) {
    var process = new WorkerProcess(shared, activation, type);
    ThreadContext.runOutsideProcess(process::startFirst);
    return process.loop;
  }

  private synchronized void startFirst() {
    Pid first = spawn();
    var boundary = new WorkerBoundary(this, activation, handlers, held, output);
    HostedProcess.setBoundary(shared.system, first, boundary);
    runAs(first);
  }

  private Pid spawn() {
    return begin(shared.system, StartOptions.DEFAULT.withMailboxMax(type.mailboxMax())).pid();
  }

  private void runAs(Pid process) {
    pid = process;
    if (!shared.system.onExit(process, this)) {
      var _ = after(Duration.ZERO, () -> onExit(process, ExitReason.killed()));
    }
  }

  private Timers.Scheduled after(Duration delay, Runnable task) {
    return shared.ports.clocks().protocolTimers().after(delay, task);
  }

  ProcessName name() {
    return activation.name();
  }

  @Override
  public String label() {
    return type.alias();
  }

  // The mailbox

  @Override
  public synchronized Init<Object> init(ProcessContext self) {
    this.self = self;
    hosted = new HostedProcess(self);
    self.setLabel(name().value());
    postponed = 0;
    children = null;
    idleTimeoutNanos = Machine.NEVER;
    return Init.ok(name());
  }

  @Override
  public Next<Object> handle(Object message, Object unused) throws Exception {
    return switch (message) {
      case Task task -> work(task);
      case WorkerBoundary.OwnMessage own when own.isVoidFor(pid) -> {
        if (!own.from().equals(pid)) {
          calls.lostWith(own.body()).ifPresent(call -> calls.fail(call, handlers.lastCrash()));
        }
        yield next();
      }
      case WorkerBoundary.OwnMessage own -> receive(self.envelope(own.body()), own.origin());
      default -> receive(self.envelope(message), Origin.OTHERS);
    };
  }

  @Override
  public Next<Object> handleSignal(ServerSignal signal, Object unused) throws Exception {
    if (signal instanceof ServerSignal.IdleTimeout) {
      idleTimeoutNanos = Machine.NEVER;
    }
    return receive(signal, Origin.PROCESS);
  }

  private Next<Object> receive(Object item, Origin origin) throws Exception {
    held.add(item, origin);
    held.setCharge(item, hosted.takeCharge());
    return work(item);
  }

  private Next<Object> work(Object arrived) throws Exception {
    try (var _ = MDC.putCloseable(MDC_KEY, name().value())) {
      if (arrived instanceof Task(Runnable action)) {
        action.run();
      }
      for (boolean goesOn = predecessor == null; goesOn; ) {
        if (held.size() > 0) {
          hosted.awaitRoomForOutput();
        }
        goesOn = loop.take(loop.next(), arrived);
      }
      if (handlers.hasCrashed()) {
        return replace(loop.endCrashed());
      }
    }
    if (held.size() == 0) {
      meter.onNothingHeld();
    } else {
      meter.hold(arrived);
    }
    return next();
  }

  private Next<Object> next() throws Exception {
    Object visibleState = loop.server.state().<Object>map(state -> state).orElse(name());
    if (exit != null) {
      return switch (exit.thrown) {
        case null -> Next.stop(exit.reason, visibleState);
        case Error error -> throw error;
        case Exception exception -> throw exception;
        case Throwable other -> throw new IllegalStateException(other);
      };
    }
    if (postponed != held.size()) {
      postponed = held.size();
      var _ = self.postponed(postponed);
    }
    if (idleTimeoutNanos == Machine.NEVER) {
      return Next.proceed(visibleState);
    }
    // Tasks also cancel the idle timeout, so set the remaining time again.
    long restNanos = Math.max(0, idleTimeoutNanos - shared.system.ticker().nowNanos());
    return Next.proceed(visibleState).withIdleTimeout(Duration.ofNanos(restNanos));
  }

  /** Exits, and leaves the mailbox and the loop to a new process. */
  private synchronized Next<Object> replace(Handlers.Crash crash) {
    List<Alias> failed = calls.endingWith(crash);
    predecessor = pid;
    hosted.exitToSuccessor(
        crash.reason(),
        this::spawn,
        calls.followers(),
        next -> {
          runAs(next);
          send(() -> predecessor = null);
          loop.onReplaced();
        });
    failed.forEach(call -> calls.fail(call, crash.reason()));
    return Next.stop(crash.reason(), name());
  }

  // The exit

  @Override
  public void exit(ExitReason reason, @Nullable Throwable thrown) {
    exit = new Exit(reason, thrown);
    if (loop.isMoving()) {
      Timers.Scheduled limit = after(MOVE_EXIT_MAX, () -> abandon(reason));
      // Unlike an exit hook, a watch fires after the process's names are released.
      shared
          .system
          .watchExit(pid)
          .whenExited(
              _ -> {
                var _ = limit.cancel();
                killChildren();
                loop.onMoved(reason);
              });
    }
  }

  private void abandon(ExitReason reason) {
    String text =
        "in a move, terminate or a child took more than %d s, so the successor started meanwhile"
            .formatted(MOVE_EXIT_MAX.toSeconds());
    shared.ports.warnings().warnOnce(type.alias(), "slow exit", () -> text);
    killChildren();
    hosted.abandon(reason);
  }

  void onSpawn(Pid child) {
    if (handlers.isStarting()) {
      StartChildren begun =
          requireNonNullElseGet(children, () -> new StartChildren(shared.system, hosted));
      begun.add(child);
      children = begun;
    }
  }

  private void killChildren() {
    StartChildren begun = children;
    if (begun != null) {
      begun.kill();
    }
  }

  @Override
  public void terminate(ExitReason reason, Object unused) throws Exception {
    self.sendThrough(loop.maySendAtExit() ? Runnable::run : _ -> {});
    try (var _ = MDC.putCloseable(MDC_KEY, name().value())) {
      loop.server.terminate(reason);
    } catch (Throwable thrown) {
      if (!loop.isMoving()) {
        throw thrown;
      }
      // Only reported: callers follow their forwarded messages if the reason stays Moved.
      var _ = hosted.reasonFor(thrown);
    } finally {
      StartChildren begun = children;
      if (begun != null && loop.isMoving()) {
        begun.stop(MOVE_EXIT_MAX);
      } else if (begun != null && restartsElsewhere(reason)) {
        begun.signalAndAwait(reason, MOVE_EXIT_MAX);
      }
    }
  }

  /** A drain does not move a worker without a stored state, but starts it on another node. */
  private boolean restartsElsewhere(ExitReason reason) {
    return reason instanceof ExitReason.NodeLeaving && !type.isMovable() && loop.maySendAtExit();
  }

  @Override
  public void onExit(Pid process, ExitReason reason) {
    if (process.equals(pid)) {
      weigh(0, false);
      loop.onExit(reason);
    }
  }

  /** A handler can outlast its killed process, so two threads may call it. */
  private void weigh(long bytes, boolean pins) {
    synchronized (runs) {
      long next = bytes == 0 || isKilled() ? 0 : bytes;
      shared.heap.add(next - weight);
      shared.heap.addPinned((pins ? next : 0) - (isPinned ? weight : 0));
      weight = next;
      isPinned = pins;
    }
  }

  // What the loop needs

  @Override
  public Pid pid() {
    return pid;
  }

  @Override
  public boolean isAlive() {

    Pid process = pid;
    return shared.system.isAlive(process) || predecessor != null || !process.equals(pid);
  }

  @Override
  public void send(Runnable task) {
    shared.gateway.inform(pid, new Task(task));
  }

  @Override
  public void killSoon(ExitReason reason) {
    var _ = after(TenureTiming.GRACE, () -> shared.gateway.terminate(pid, reason));
  }

  @Override
  public boolean isKilled() {
    return !hosted.isAlive();
  }

  @Override
  public boolean isMailboxEmpty() {
    return hosted.isMailboxEmpty();
  }

  @Override
  public CallerPort callers() {
    return calls;
  }

  @Override
  public WorkerContext newContext() {
    return new NodeWorkerContext(shared.services, activation, type, handlers, output, self);
  }

  @Override
  public ExitReason reasonFor(Throwable thrown) {
    return hosted.reasonFor(thrown);
  }

  @Override
  public void setIdleTimeout(@Nullable Duration timeout) {
    idleTimeoutNanos =
        timeout == null ? Machine.NEVER : shared.system.ticker().nowNanos() + timeout.toNanos();
  }

  @Override
  public <T> T traceLate(Object item, Callable<T> handler) throws Exception {
    return item instanceof Signal.Message late && late.isTraced()
        ? shared.system.tracing().handle(late.body(), late.traceparent(), handler)
        : handler.call();
  }

  @Override
  public void enterUserCode() {
    runs.enter();
  }

  @Override
  public void leaveUserCode() {
    runs.leave();
  }

  @Override
  public long beforeHandler(Object item) {
    return meter.begin(name(), item);
  }

  @Override
  public void afterHandler(Object item, long startNanos) {
    meter.end(item, startNanos, output);
    if (!type.isMovable()) {
      calls.addIfDeferred(item);
    }
  }

  @Override
  public void onUnhandled(Object item) {
    idleTimeoutNanos = Machine.NEVER;
    Object body =
        switch (item) {
          case Signal.Message message -> message.body();
          case ServerSignal.Stray(Object message) -> message;
          default -> item;
        };
    shared.system.report(new ProcessReport.UnexpectedMessage(self.pid(), self.label(), body));
  }

  @Override
  public void onRow(Snapshot row) {
    update(HeapWatch.bytesOf(row.size()));
  }

  private void update(long bytes) {
    boolean pins = holdsResources();
    if (bytes != weight || pins != isPinned) {
      weigh(bytes, pins);
    }
  }

  private boolean holdsResources() {
    return !activation.isDeclared()
        && (idleTimeoutNanos != Machine.NEVER
            || handlers.hasRepeats()
            || hosted.holdsResources(this));
  }

  @Override
  public boolean isPinned() {
    return isPinned;
  }

  @Override
  public void updatePin() {
    update(weight);
  }

  @Override
  public Optional<String> refuseNewPin() {
    return isPinned ? Optional.empty() : shared.heap.refuseNewPin().filter(_ -> holdsResources());
  }

  @Override
  public Optional<String> refuseGrowth() {
    return isPinned ? shared.heap.refusePinnedGrowth() : Optional.empty();
  }
}
