package io.roster.node.fleet.internal;

import static java.util.Objects.requireNonNullElseGet;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.HostedProcess;
import io.roster.core.internal.process.Labelled;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Machine;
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
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.WorkerBoundary.OwnMessage;
import io.roster.node.internal.metrics.MessageMeter;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The process of one worker: runs its {@link UserServer}, and holds its messages and its output. A
 * subclass decides when it serves, and when its output leaves. Confined to the process, except for
 * {@link #pid}, {@link #send} and the volatile fields.
 *
 * <p>If a handler throws, the process exits and this object continues in a new one, its heir. The
 * held messages and output stay, so a restart does not wait for the store. This object's lock keeps
 * an heir waiting until its predecessor is done.
 */
@SuppressWarnings("NullAway.Init") // start and init set the process
abstract class ServerHost<S, M, A> implements GenServer<Object, Object>, Labelled, ChangeGate {

  static final ExitReason WRITE_UNCERTAIN =
      new ExitReason.Shutdown("replaced during a write that may have been stored");

  private static final Logger LOG = LoggerFactory.getLogger(ServerHost.class);

  /** Output that waits for no write must still reach a caller with the default timeout. */
  private static final Duration HOLD_MAX = Duration.ofMillis(1_500);

  /** Encoding is worth a warning if it is slow so often in a row. Small states are not timed. */
  private static final int SLOW_ENCODINGS = 5;

  private static final long SLOW_ENCODING_NANOS = 500_000;
  private static final int TIMED_BYTES = 16 << 10;

  private static final String MDC_KEY = "worker";

  /**
   * A restart that fails by itself within this time has not started. Others are not a busy loop.
   */
  private static final long START_NANOS = Duration.ofMillis(50).toNanos();

  /** How many refused timers and signals are repeated. Further ones are dropped. */
  private static final int REPEATS_MAX = 100;

  private static final Duration REPEAT_DELAY = Duration.ofSeconds(1);

  /** A timer or signal whose change was refused. Like those, it ends with its process. */
  private record Repeat(Object item, Pid process) {}

  private enum Marker {
    /** Follows the messages that an heir has inherited. */
    INHERITED
  }

  /** A failed handler, until the process exits. */
  private record Crash(Object item, Throwable thrown, boolean isAnswered) {}

  final WorkerRuntime fleet;
  final ProcessSystem system;
  final ProcessName name;
  final WorkerType<S, M, A> type;
  final UserServer<S, M, A> server;
  final WorkerRow<S> row = new WorkerRow<>(this);
  final PostOffice office;
  final HeldMessages held;
  final MessageMeter meter;
  final HeldOutput output;
  final UserCodeRuns runs;
  final OpenCalls calls;
  private final WorkerBoundary boundary;

  ProcessContext self;
  HostedProcess hosted;

  /** The number of messages that it has handled, with or without success. */
  long handled;

  private int postponed;
  private int repeats;
  private long idleTimeoutNanos = Machine.NEVER;

  /** The message or signal whose handler runs. */
  private @Nullable Object current;

  /** What the running code of the server handles. */
  private Origin origin = Origin.INIT;

  /** Whether the state from a part of the current message has been accepted. */
  private boolean isPartlyDone;

  private @Nullable Crash crash;

  /** Without rollback: whether handlers have run since the state was encoded. */
  boolean isUnencoded;

  private byte slowEncodings;

  /** Whether {@code init}, {@code onStart} or the factory runs. */
  private boolean isStarting;

  /** Null unless the start of this process has begun others. */
  volatile @Nullable StartChildren children;

  /** The exit reason of the previous process. */
  private @Nullable ExitReason lastCrash;

  /** When an heir started its server. */
  private long restartNanos;

  /** Thrown by the server, and rethrown after the last good state is stored. */
  private @Nullable Throwable failure;

  private volatile Pid pid;

  /** Whether the mailbox has messages from before the last restart. They are held first. */
  volatile boolean isInheriting;

  /** Whether the last process has taken a message from another one. */
  volatile boolean hasServed;

  /** Whether the process ends because {@code init}, or what it has set off, has failed. */
  volatile boolean hasFailedToStart;

  /** Makes the process exit after the current item. */
  volatile @Nullable ExitReason exitReason;

  ServerHost(WorkerRuntime fleet, PostOffice office, ProcessName name, WorkerType<S, M, A> type) {
    this.office = office;
    this.fleet = fleet;
    this.name = name;
    this.type = type;
    system = fleet.system;
    runs = new UserCodeRuns(fleet, name, this::onLongRun);
    calls = new OpenCalls(fleet);
    server = new UserServer<>(fleet, type, calls);
    held = new HeldMessages(system);
    meter = new MessageMeter(fleet.meters.ofType(type.alias()));
    output = new HeldOutput(type.durability().holdsAnswers());
    boundary = new WorkerBoundary(fleet, this, output, !type.durability().holdsAnswers());
  }

  // What a subclass decides

  /** Arranges to hear of the exit of a new process. Runs on any thread. */
  abstract void watch(Pid process);

  /** Whether a message is the subclass's own, and not for the server. */
  abstract boolean isControl(Object message);

  /**
   * Acts on a message of its own, or on one that is now held, and then serves what it may. Returns
   * as soon as {@link #hasCrashed}.
   */
  abstract void proceed(Object item);

  /** {@link #handled} has grown. {@code stop} is the reason if the handler wants to exit. */
  abstract void onHandled(@Nullable ExitReason stop);

  abstract void onUnencoded();

  abstract void onEncoded();

  /** A handler has failed, and no heir continues. */
  abstract void onStop(ExitReason reason);

  /** The process has exited, and an heir continues. */
  abstract void onRestart(ExitReason reason);

  /** Whether {@code terminate} may send. */
  abstract boolean maySendAtExit(ExitReason reason);

  // The process

  final synchronized void start() {
    Pid first = spawn();
    HostedProcess.setBoundary(system, first, boundary);
    runAs(first);
  }

  private Pid spawn() {
    return begin(system, StartOptions.DEFAULT.withMailboxMax(type.mailboxMax())).pid();
  }

  private void runAs(Pid process) {
    pid = process;
    watch(process);
  }

  final ProcessName name() {
    return name;
  }

  /** Changes with each restart. */
  public final Pid pid() {
    return pid;
  }

  /** A full mailbox accepts it too. */
  final void send(Object message) {
    SignalGateway.of(system).inform(pid, message);
  }

  final boolean hasCrashed() {
    return crash != null;
  }

  /** Whether an export needs its row to stay as it is. */
  final boolean isFrozen() {
    return refuseChange(0, 0).isPresent();
  }

  /** Whether this thread runs code of the server whose changes are stored. */
  final boolean isInHandler() {
    return system.self().equals(pid) && (current != null || isStarting);
  }

  /** Whether {@code init}, {@code onStart} or the factory runs. Confined to the process. */
  final boolean isStarting() {
    return isStarting;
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
  public final String label() {
    return type.alias();
  }

  @Override
  public final synchronized Init<Object> init(ProcessContext self) {
    this.self = self;
    hosted = new HostedProcess(self);
    self.setLabel(name.value());
    if (isInheriting) {
      postponed = 0;
      repeats = 0;
      children = null;
    }
    return Init.ok(name);
  }

  @Override
  public final Next<Object> handle(Object message, Object unused) throws Exception {
    if (message == Marker.INHERITED || isControl(message)) {
      return receive(message, null);
    }
    return switch (message) {
      case Repeat(Object item, Pid process) when process.equals(pid) -> {
        repeats--;
        yield receive(item, Origin.PROCESS);
      }
      case Repeat _ -> next();
      case OwnMessage own when isVoid(own) -> {
        if (!own.from().equals(pid)) {
          ExitReason reason = requireNonNullElseGet(lastCrash, ExitReason::killed);
          calls.lostWith(own.body()).ifPresent(call -> calls.fail(hosted, call, reason));
        }
        yield next();
      }
      case OwnMessage own -> receive(self.envelope(own.body()), own.origin());
      default -> receive(self.envelope(message), Origin.OTHERS);
    };
  }

  /** Whether it has ended with an earlier process, or the handler that sent it was undone. */
  private boolean isVoid(OwnMessage own) {
    return own.isUndone().get() || (own.origin() == Origin.PROCESS && !own.from().equals(pid));
  }

  @Override
  public final Next<Object> handleSignal(ServerSignal signal, Object unused) throws Exception {
    if (signal instanceof ServerSignal.IdleTimeout) {
      idleTimeoutNanos = Machine.NEVER;
    }
    return receive(signal, Origin.PROCESS);
  }

  /** {@code cause} is null unless the item is for the server. */
  private Next<Object> receive(Object item, @Nullable Origin cause) throws Exception {
    try (var _ = MDC.putCloseable(MDC_KEY, name.value())) {
      if (cause != null) {
        held.add(item, cause);
      } else if (item == Marker.INHERITED) {
        isInheriting = false;
      }
      proceed(item);
      if (crash != null) {
        return exitToHeir(crash);
      }
    }
    return next();
  }

  private Next<Object> next() throws Exception {
    Object visibleState = server.state().<Object>map(state -> state).orElse(name);
    ExitReason reason = exitReason;
    if (reason != null) {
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
    int waiting = held.size();
    if (postponed != waiting) {
      postponed = waiting;
      var _ = self.postponed(postponed);
    }
    // Internal messages also cancel the idle timeout, so set the remaining time again.
    return idleTimeoutNanos == Machine.NEVER
        ? Next.proceed(visibleState)
        : Next.proceed(visibleState)
            .withIdleTimeout(
                Duration.ofNanos(Math.max(0, idleTimeoutNanos - system.ticker().nowNanos())));
  }

  @Override
  public void terminate(ExitReason reason, Object unused) throws Exception {
    self.sendThrough(maySendAtExit(reason) ? Runnable::run : _ -> {});
    try (var _ = MDC.putCloseable(MDC_KEY, name.value())) {
      server.terminate(reason);
    }
  }

  // Messages

  /** A message that was held is not fresh: its tracing span has ended, so it needs a new one. */
  final void serve(Object item, boolean isFresh) {
    origin = held.takeOrigin(item);
    if (origin == Origin.OTHERS && !hasServed) {
      hasServed = true;
    }
    long startNanos = meter.begin(name, item);

    output.begin(handled + 1);
    isPartlyDone = false;
    if (!type.traits().rollsBack() && !type.durability().holdsAnswers()) {
      skipRollback();
    }
    boundary.beginRun();
    WorkerMail mail = row.mailIfAny();
    Object opened;
    Next<S> next;
    try {
      opened = mail == null ? item : mail.open(item);
      warnOfNull(opened);
      next = runHandler(item, opened, isFresh);
      if (boundary.refusal().isPresent()) {
        throw new ChangeGate.Refused(boundary.refusal().get());
      }
      if (next instanceof Next.Stop<S>(ExitReason reason, S _) && isFinal(reason)) {
        gate().checkDeletion();
      }
      // Not inside the run: a write must not contain a message that the machine has not counted.
      accept(item, next.state(), next instanceof Next.Stop);
    } catch (ChangeGate.Refused refused) {
      onRefused(item, refused.reason());
      return;
    } catch (Throwable thrown) {
      var _ = boundary.takeExcess();
      boundary
          .refusal()
          .ifPresentOrElse(reason -> onRefused(item, reason), () -> onFailure(item, thrown));
      return;
    }
    meter.end(item, startNanos, output);
    endStep(item);
    if (!type.isMovable()) {
      calls.addIfDeferred(item, hosted);
    }
    switch (next) {
      case Next.Proceed<S>(S _, Follow follow) -> follow(follow);
      case Next.Unhandled<S> _ -> reportUnhandled(opened);
      case Next.Stop<S> _ -> {}
    }
    onHandled(next instanceof Next.Stop<S>(ExitReason reason, S _) ? reason : null);
  }

  /** Counts a step, whose output then waits for the store. */
  final void endStep(@Nullable Object item) {
    if (item instanceof Signal.Message message
        && type.durability().holdsAnswers()
        && !(message.body() instanceof WorkerMail.Due)) {
      output.remember(message);
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null) {
      mail.send();
    }
    handled++;
  }

  /** If output waits for a write, a message and its continuations succeed or fail together. */
  private Next<S> runHandler(Object item, Object opened, boolean isFresh) throws Exception {
    current = item;
    runs.enter(hosted);
    try {
      Next<S> next =
          !isFresh && item instanceof Signal.Message late && late.isTraced()
              ? system
                  .tracing()
                  .handle(late.body(), late.traceparent(), () -> server.handle(opened))
              : server.handle(opened);
      while (next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more))
          && system.isAlive(self.pid())) {
        if (type.durability().holdsAnswers() || mayRefuse()) {
          server.continueWith(after);
        } else {
          accept(item, after, false);
          isPartlyDone = true;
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

  private void accept(Object item, S state, boolean isStopping) {
    Optional<String> excess = boundary.takeExcess();
    if (excess.isPresent()) {
      throw new IllegalStateException("the reply cannot be sent: " + excess.get());
    }
    StateSnapshot before = server.good();
    if (isUnencoded) {
      server.continueWith(state);
    } else if (before == null || type.durability().holdsAnswers() || before.size() < TIMED_BYTES) {
      server.accept(state, gate());
    } else {
      acceptTimed(state);
    }
    try {
      // Each repeat of a stored message would repeat its effects, so it may overfill the outbox.
      row.onHandled(before, isStopping, gate(), isStored(item) && boundary.hasEffects());
    } catch (RuntimeException | Error e) {
      server.revertTo(before);
      throw e;
    }
  }

  private void acceptTimed(S state) {
    long startNanos = System.nanoTime();
    server.accept(state, gate());
    if (System.nanoTime() - startNanos < SLOW_ENCODING_NANOS) {
      slowEncodings = 0;
    } else if (++slowEncodings == SLOW_ENCODINGS) {
      adviseNoRollback("its large state is encoded after every message");
    }
  }

  private void adviseNoRollback(String cost) {
    if (type.traits().rollsBack()) {
      fleet.warnings.warnOnce(
          type.alias(),
          "cost of the rollback",
          () ->
              cost
                  + ", so that a handler that throws can be undone. withoutRollback() turns that off");
    }
  }

  /** A message that may be refused needs a state to return to. */
  private void skipRollback() {
    if (mayRefuse()) {
      encodeState();
      return;
    }
    output.stopHolding();
    if (!isUnencoded && type.isMovable() && origin != Origin.INIT) {
      isUnencoded = true;
      onUnencoded();
    }
  }

  /** Makes the state of the handlers that ran without rollback the last good one. */
  final void encodeState() {
    if (isUnencoded) {
      isUnencoded = false;
      try {
        server.accept(server.state().orElseThrow());
        row.onEncoded();
      } catch (RuntimeException e) {
        LOG.warn("worker {}: the store keeps an earlier state: {}", name, e.getMessage());
      }
      onEncoded();
    }
  }

  /** A start cannot be refused, and neither can a message that has already had an effect. */
  private ChangeGate gate() {
    return origin == Origin.INIT || isPartlyDone || output.hasSentEarly() ? OPEN : this;
  }

  /** Undoes a message. The process continues, and the message counts as handled. */
  private void onRefused(Object item, String reason) {
    var _ = boundary.takeExcess();
    output.dropCurrent();
    try {
      server.rollBack();
    } catch (RuntimeException e) {
      onFailure(item, e);
      return;
    }
    if (boundary.hasEffects() && !isRepeated(item)) {
      failAfterEffects(item, reason);
    } else {
      boundary.undoOwnMessages();
      refuse(item, reason);
    }
  }

  /** Whether Roster itself tries this item again after a refusal. */
  private boolean isRepeated(Object item) {
    return origin == Origin.PROCESS || isStored(item);
  }

  private static boolean isStored(Object item) {
    return item instanceof Signal.Message message
        && (message.body() instanceof MailMessage.Post || message.body() instanceof WorkerMail.Due);
  }

  /** Tells the sender that the message may have run. It counts as handled. */
  private void failAfterEffects(Object item, String refusal) {
    String reason = "refused after its handler had made a call or had another effect: " + refusal;
    WorkerMail mail = row.mailIfAny();
    if (mail != null && mail.desk.undo() instanceof OnceCall call) {
      mail.answer(call.replyTo().alias(), new OnceCall.Failed(true, reason));
    } else {
      calls
          .callerOf(item)
          .ifPresentOrElse(
              call -> calls.fail(hosted, call, new ExitReason.Shutdown(reason)),
              () -> fleet.refusedCasts.report(name, reason));
    }
    handled++;
    onHandled(null);
  }

  /** Why the running handler is refused, whatever else it does. Confined to the process. */
  @SuppressWarnings("ReferenceEquality")
  Optional<String> certainRefusal() {
    return current == null || gate() == OPEN ? Optional.empty() : row.refusalOfSends(this);
  }

  void onSpawn(Pid child) {
    if (isStarting) {
      StartChildren known =
          requireNonNullElseGet(children, () -> new StartChildren(system, hosted));
      known.add(child);
      children = known;
    }
  }

  private void warnOfNull(Object item) {
    String topic = "null in a message";
    if (item instanceof Signal.Message message
        && NullSearch.findsNull(message.body())
        && !fleet.warnings.hasWarned(type.alias(), topic)
        && fleet
                .ports
                .messages()
                .refusalOf(
                    message.body(), Integer.MAX_VALUE, CodecException.Kind.NOT_ENCODABLE::equals)
                .orElse(null)
            instanceof SendResult.NotEncodable(String detail)) {
      fleet.warnings.warnOnce(
          type.alias(),
          topic,
          () -> "a message with null works only on the worker's own node: " + detail);
    }
  }

  /** Tells the sender that the message has not run. It counts as handled. */
  final void refuse(Object item, String reason) {
    WorkerMail mail = row.mailIfAny();
    if (mail == null || !mail.desk.refuse(reason)) {
      tellSender(item, reason);
    }
    handled++;
    onHandled(null);
  }

  private void tellSender(Object item, String reason) {
    Optional<Alias> caller = calls.callerOf(item);
    if (origin == Origin.PROCESS && repeats < REPEATS_MAX) {
      // Otherwise a timer that sets the next one would end for good.
      repeats++;
      var repeat = new Repeat(item, pid);
      var _ = system.timers().after(REPEAT_DELAY, () -> send(repeat));
    } else if (caller.isPresent()) {
      fleet.probes.refuse(caller.get(), reason);
    } else {
      fleet.refusedCasts.report(name, reason);
    }
  }

  /** Whether the handler of this call runs, and its changes can be discarded. */
  boolean canUndo(Alias call) {
    return type.isMovable()
        && !isUnencoded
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

  final void follow(Follow follow) {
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

  // Failed handlers

  private void onFailure(Object item, Throwable thrown) {
    encodeState();
    output.dropCurrent();
    ExitReason reason =
        thrown instanceof ProcessExit exit
            ? exit.reason()
            : new ExitReason.Crashed(String.valueOf(thrown));
    boolean isLoop =
        origin == Origin.PROCESS
            && !hasServed
            && lastCrash != null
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
    WorkerMail mail = row.mailIfAny();
    boolean isAnswered = mail != null && mail.desk.fail(WorkerFailures.describe(reason));
    if (continues && system.isAlive(self.pid())) {
      crash = new Crash(item, thrown, isAnswered);
    } else {
      if (isAnswered) {
        handled++;
        onHandled(null);
      }
      failure = thrown;
      onStop(reason);
    }
  }

  private Next<Object> exitToHeir(Crash cause) {
    crash = null;
    HostedProcess exiting = hosted;
    ExitReason reason = terminateServer(exiting.reasonFor(cause.thrown));
    boundary.undoOwnMessages();
    handled++;
    onHandled(null);
    lastCrash = reason;
    List<Alias> failed = failedCalls(cause);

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
            send(Marker.INHERITED);
            onRestart(reason);
          });
    }
    failed.forEach(call -> calls.fail(exiting, call, reason));
    return Next.stop(reason, name);
  }

  /** The call of the failed message, and those whose reply address ends with the process. */
  private List<Alias> failedCalls(Crash cause) {
    var failed = new ArrayList<>(calls.takeDeferred(hosted));
    calls.callerOf(cause.item).filter(_ -> !cause.isAnswered).ifPresent(failed::add);
    var dropped = new ArrayList<>(held.keepOnlyOthers());
    for (Object message : hosted.timerMessages()) {
      dropped.add(message instanceof OwnMessage own ? own.body() : message);
    }
    dropped.forEach(body -> calls.lostWith(body).ifPresent(failed::add));
    return failed;
  }

  /** What {@code terminate} sends is held like the output of a message. */
  private ExitReason terminateServer(ExitReason reason) {
    runs.enter(hosted);
    try {
      server.terminate(reason);
      return reason;
    } catch (Throwable thrown) {
      return hosted.reasonFor(thrown);
    } finally {
      runs.leave();
    }
  }

  // Starts

  /** Starts the server of an heir with the last good state. */
  final Init<S> restartServer(ByteString args) {
    calls.forgetRestored();
    Init<S> result = startServer(args, Optional.ofNullable(server.good()));
    restartNanos = system.ticker().nowNanos();
    hasFailedToStart = result instanceof Init.Stop<S>;
    return result;
  }

  /** Never returns {@link Init.Fail}: any failure is an {@link Init.Stop}. */
  final Init<S> startServer(ByteString args, Optional<StateSnapshot> stored) {
    origin = Origin.INIT;
    Init<S> init;
    runs.enter(hosted);
    isStarting = true;
    boundary.beginRun();
    try {
      self.setLabel(name.value());
      init = server.start(new NodeWorkerContext(this, self), args, stored, output);
      if (init instanceof Init.Ok<S>) {
        row.onStarted(stored.isEmpty());
      }
    } catch (Throwable thrown) {
      failure = thrown;
      return new Init.Stop<>(new ExitReason.Crashed(String.valueOf(thrown)));
    } finally {
      isStarting = false;
      runs.leave();
    }
    if (init instanceof Init.Ok<S>(S _, Follow follow)) {
      follow(follow);
    }
    return init instanceof Init.Fail<S>(ExitReason reason) ? new Init.Stop<>(reason) : init;
  }

  /** Sends the output that waits only for the end of the handler. Runs beside user code. */
  private void onLongRun(Duration duration) {
    if (!type.durability().holdsAnswers() && !mayRefuse()) {
      if (output.isHolding()) {
        adviseNoRollback("its replies and other output wait for the end of a slow handler");
      }
      if (duration.compareTo(HOLD_MAX) >= 0) {
        output.stopHolding();
      }
    }
  }
}
