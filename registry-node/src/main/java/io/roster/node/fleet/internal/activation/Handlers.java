package io.roster.node.fleet.internal.activation;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.SendResult;
import io.roster.core.server.Follow;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.activation.CodeRun.Origin;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's code of an activation, and accepts or undoes what each run has done. Confined to
 * the process, except for {@link #onLongRun} and {@link #hasArrived}.
 */
public final class Handlers<S> {
  /** Output that waits for no write must still reach a caller with the default timeout. */
  private static final Duration HOLD_MAX = Duration.ofMillis(1_500);

  /** A restart that fails by itself within this time has not started. Others are no busy loop. */
  private static final long START_NANOS = Duration.ofMillis(50).toNanos();

  /** How many refused timers and signals are repeated. Further ones are dropped. */
  private static final int REPEATS_MAX = 100;

  private static final Duration REPEAT_DELAY = Duration.ofSeconds(1);

  /** The item of the factory, {@code init} and {@code onStart}. */
  private static final Object START = new Object();

  /**
   * How a process exits after a handler has thrown.
   *
   * @param caller of the failed message, unless it has its reply
   * @param dropped the messages that end with the process
   */
  public record Crash(ExitReason reason, Optional<Alias> caller, List<Object> dropped) {}

  /** An exception of the user's code. Unless the worker {@code restarts}, its activation ends. */
  private record Failure(Throwable thrown, Optional<Alias> caller, boolean restarts) {}

  /** How a step has ended. */
  sealed interface Outcome {
    Outcome DONE = new Done(null);

    /** The row is ready to be stored. {@code stop} is present if the handler wants to exit. */
    record Done(@Nullable Ending stop) implements Outcome {}

    /** The handler has thrown, and the worker restarts. See {@link Handlers#hasCrashed}. */
    record Crashed() implements Outcome {}

    /** The handler has thrown, and the activation ends. An answer has to be stored first. */
    record Failed(Ending ending, boolean isAnswered, boolean isOfStart) implements Outcome {}
  }

  private final Activation activation;
  private final WorkerType<S, ?, ?> type;
  private final ActivationPorts ports;
  private final ProcessPort process;
  private final HeldMessages held;
  private final HeldOutput output;
  private final UserServer<S, ?, ?> server;
  private final WorkerRow<S> row;

  /** The number of steps that have had output, with or without success. */
  private long steps;

  /** What the running code handles. */
  private @Nullable Object current;

  /** Present from the start of a run until its result is accepted or undone. */
  private @Nullable CodeRun run;

  private @Nullable Failure failure;

  /** The exit reason of the previous process. */
  private @Nullable ExitReason lastCrash;

  private long startNanos;
  private byte repeats;

  /** Whether the process has taken a message from another one. */
  private volatile boolean hasServed;

  Handlers(
      Activation activation,
      WorkerType<S, ?, ?> type,
      ActivationPorts ports,
      ProcessPort process,
      HeldMessages held,
      HeldOutput output,
      UserServer<S, ?, ?> server,
      WorkerRow<S> row) {
    this.activation = activation;
    this.type = type;
    this.ports = ports;
    this.process = process;
    this.held = held;
    this.output = output;
    this.server = server;
    this.row = row;
  }

  // For the running code

  /** What the running code handles; null if no code runs whose changes are stored. */
  public @Nullable Object current() {
    return current;
  }

  /** Whether the factory, {@code init} or {@code onStart} runs. */
  public boolean isStarting() {
    return START.equals(current);
  }

  public @Nullable CodeRun run() {
    return run;
  }

  /** Takes the reliable sends and durable timers of the running code. */
  public DurableMailbox mailbox() {
    return row.mail().mailbox;
  }

  /** Empty if the worker has had no mail. */
  public Optional<DurableMailbox> mailboxIfAny() {
    return Optional.ofNullable(row.mailIfAny()).map(mail -> mail.mailbox);
  }

  /** Whether the handler of this call runs, and its changes can be discarded. */
  public boolean canUndo(Alias call) {
    return type.isMovable()
        && !activation.hasUnencodedState()
        && current instanceof Signal.Message message
        && new Ref(call.node(), call.id()).equals(message.monitor());
  }

  /** Returns why a call must not leave: its handler is refused, whatever else it does. */
  public Optional<String> beforeCall() {
    CodeRun running = run;
    if (running != null && current != null) {
      if (running.refusal == null && !running.hasEffects && canRefuse(running)) {
        running.refusal = row.refusalOfSends().orElse(null);
      }
      if (running.refusal != null) {
        return Optional.of(running.refusal);
      }
      running.onEffect();
    }
    if (maySendEarly()) {
      output.flush(); // the call must not overtake an earlier cast to the same server
    }
    return Optional.empty();
  }

  /** Sends the output that waits only for the end of the handler. Runs beside that handler. */
  public void onLongRun(Duration duration) {
    if (maySendEarly()) {
      if (output.isHolding()) {
        row.adviseNoRollback("its replies and other output wait for the end of a slow handler");
      }
      if (duration.compareTo(HOLD_MAX) >= 0) {
        output.stopHolding();
      }
    }
  }

  private boolean maySendEarly() {
    return !type.durability().holdsAnswers() && !ports.limits().mayRefuse();
  }

  /** A start cannot be refused, and neither can a message whose state or output is out. */
  private boolean canRefuse(CodeRun running) {
    return running.origin != Origin.INIT && !running.hasAcceptedPart && !output.hasSentEarly();
  }

  // Starts

  /** Whether it has moved here, and no longer waits for forwarded messages. Thread-safe. */
  public boolean hasArrived() {
    return activation.hasMoved()
        && (activation.isFollowedHere() || activation.life() != Life.LOADING);
  }

  /** Starts the server with its last good state, if it has one. An exception gives a stop. */
  Init<S> runStart(ByteString args) {
    boolean isNew = server.good() == null;
    run = new CodeRun(Origin.INIT);
    current = START;
    process.enterUserCode();
    try {
      Init<S> init = server.start(process.newContext(), args, output);
      if (init instanceof Init.Ok<S>) {
        checkPin();
        row.onStarted(isNew);
      }
      return init;
    } catch (Throwable thrown) {
      failure = new Failure(thrown, Optional.empty(), false);
      return new Init.Stop<>(new ExitReason.Crashed(String.valueOf(thrown)));
    } finally {
      run = null;
      current = null;
      process.leaveUserCode();
      startNanos = ports.clocks().ticker().nowNanos();
    }
  }

  /** Does what the {@code init} of a successful start has asked for. */
  Outcome followStart(Follow follow) {
    if (follow instanceof Follow.Continue(Object message)) {
      return serve(new Signal.Message(message), Origin.INIT, true);
    }
    follow(follow);
    return Outcome.DONE;
  }

  private void follow(Follow follow) {
    process.setIdleTimeout(follow instanceof Follow.IdleAfter(Duration timeout) ? timeout : null);
  }

  // Messages

  long steps() {
    return steps;
  }

  /** Returns whether the server handles the message. */
  boolean admit(Signal.Message message) {
    beginOutput();
    WorkerMail.Verdict verdict = row.admit(message.body());
    if (verdict == WorkerMail.Verdict.ANSWERED) {
      endOutput(message);
    } else if (verdict == WorkerMail.Verdict.NOTED) {
      output.begin(steps); // what other threads send must not wait for a step that never ends
    }
    return verdict == WorkerMail.Verdict.RUN;
  }

  /** Makes all further output wait for the write of the current step. */
  void beginOutput() {
    output.begin(steps + 1);
  }

  /** Sends the outbox, and counts a step that has succeeded. */
  void endOutput(@Nullable Object item) {
    if (item instanceof Signal.Message message
        && type.durability().holdsAnswers()
        && !(message.body() instanceof WorkerMail.Due)) {
      output.remember(message, held.takeCharge());
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null) {
      mail.send();
    }
    steps++;
  }

  /** Takes one step. A message that was held is not fresh. */
  Outcome serve(Object item, boolean isFresh) {
    return serve(item, held.takeOrigin(item), isFresh);
  }

  private Outcome serve(Object item, Origin origin, boolean isFresh) {
    if (origin == Origin.OTHERS && !hasServed) {
      hasServed = true;
    }
    long begunNanos = process.beforeHandler(item);
    beginOutput();
    var running = new CodeRun(origin);
    run = running;
    if (!type.traits().rollsBack()) {
      skipRollback(origin);
    }
    WorkerMail mail = row.mailIfAny();
    Object opened;
    Next<S> next;
    try {
      opened = mail == null ? item : mail.open(item);
      next = runHandler(running, item, opened, isFresh);
      // Not inside the user's code: a write must not contain a step that has not been counted.
      accept(running, item, next);
    } catch (Throwable thrown) {
      return undo(running, item, thrown);
    }
    run = null;
    process.afterHandler(item, begunNanos);
    endOutput(item);
    switch (next) {
      case Next.Proceed<S>(S _, Follow follow) -> follow(follow);
      case Next.Unhandled<S> _ -> process.onUnhandled(opened);
      case Next.Stop<S>(ExitReason reason, S _) -> {
        return new Outcome.Done(Ending.byRule(type.restart(), reason));
      }
    }
    return Outcome.DONE;
  }

  /** A message that may be refused needs a state to return to. */
  private void skipRollback(Origin origin) {
    if (!maySendEarly() || server.hasUnknownComponents()) {
      row.encodeState();
      return;
    }
    output.stopHolding();
    if (!activation.hasUnencodedState() && type.isMovable() && origin != Origin.INIT) {
      activation.onUnencoded();
    }
  }

  /** If output waits for a write, a message and its continuations succeed or fail together. */
  private Next<S> runHandler(CodeRun running, Object item, Object opened, boolean isFresh)
      throws Exception {
    current = item;
    process.enterUserCode();
    try {
      Next<S> next = handleInTrace(item, opened, isFresh);
      while (next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more))
          && !process.isKilled()) {
        if (maySendEarly()) {
          accept(running, item, next);
          running.hasAcceptedPart = true;
          output.flush();
        } else {
          server.continueWith(after);
        }
        next = server.handle(new Signal.Message(more), _ -> {});
      }
      return next;
    } finally {
      process.leaveUserCode();
      current = null;
    }
  }

  /** The process has begun the span of a fresh message. A reliable send has a stored trace. */
  private Next<S> handleInTrace(Object item, Object opened, boolean isFresh) throws Exception {
    Callable<Next<S>> handler = () -> server.handle(opened, why -> refuseType(item, why));
    if (item instanceof Signal.Message message && message.body() instanceof MailMessage.Post post) {
      var traced = Signal.Message.of(opened).withTrace(post.message().traceparent());
      return process.traceLate(traced, handler);
    }
    return isFresh ? handler.call() : process.traceLate(item, handler);
  }

  private void accept(CodeRun running, Object item, Next<S> next) {
    if (running.refusal != null) {
      throw new ChangeGate.Refused(running.refusal);
    }
    ChangeGate gate = canRefuse(running) ? ports.limits() : ChangeGate.OPEN;
    if (next instanceof Next.Stop<S>(ExitReason reason, S _)
        && Ending.byRule(type.restart(), reason).deletes()) {
      gate.checkDeletion();
      checkState(
          mailboxIfAny().filter(DurableMailbox::isStartingBoundJob).isEmpty(),
          "expected JobType.withKeepOnDelete() for a job whose handler deletes the worker");
    } else {
      checkPin();
    }
    checkState(running.excess == null, "the reply cannot be sent: %s", running.excess);
    // Each repeat would repeat its effects, so it may overfill the outbox.
    row.accept(next, gate, running.hasEffects && isRepeatedIfRefused(running, item));
  }

  /** Fails like the user's code, because only the exit of the process ends what that has taken. */
  private void checkPin() {
    Optional<String> refusal = process.refuseNewPin();
    if (refusal.isPresent()) {
      throw new IllegalStateException(refusal.get());
    }
  }

  private static boolean isRepeatedIfRefused(CodeRun running, Object item) {
    return running.origin == Origin.PROCESS || isStored(item);
  }

  private static boolean isStored(Object item) {
    return item instanceof Signal.Message message
        && (message.body() instanceof MailMessage.Post || message.body() instanceof WorkerMail.Due);
  }

  // Refusals and failures

  private Outcome undo(CodeRun running, Object item, Throwable thrown) {
    String refusal = thrown instanceof ChangeGate.Refused ? thrown.getMessage() : running.refusal;
    row.encodeState();
    output.dropCurrent();
    try {
      server.rollBack();
    } catch (RuntimeException e) {
      thrown.addSuppressed(e);
      return onFailure(running, item, refusal == null ? thrown : e, false);
    }
    if (refusal == null) {
      return onFailure(running, item, thrown, true);
    }
    run = null;
    if (running.hasEffects && !isRepeatedIfRefused(running, item)) {
      failAfterEffects(item, refusal);
    } else {
      running.undo();
      refuse(item, running.origin, refusal);
    }
    return Outcome.DONE;
  }

  /** Tells the sender that the message has not run, and counts the step. */
  void refuse(Object item, Origin origin, String reason) {
    WorkerMail mail = row.mailIfAny();
    if (mail == null || !mail.mailbox.refuse(reason)) {
      if (origin == Origin.PROCESS && repeats < REPEATS_MAX) {
        repeatLater(item);
      } else if (item instanceof Signal.Message message && ExitMessages.isCall(message)) {
        tellCaller(item, reason, call -> process.callers().refuse(call, reason));
      } else {
        // A reply address in any other message belongs to a call that an earlier handler has had.
        var passedOn = new ExitReason.Shutdown("refused after it had been passed on: " + reason);
        tellCaller(item, reason, call -> process.callers().fail(call, passedOn));
      }
    }
    steps++;
  }

  /** Fails a call of the wrong type, after any reply that the server has already given. */
  private void refuseType(Object item, SendResult why) {
    if (!(item instanceof Signal.Message message) || !ExitMessages.isCall(message)) {
      return;
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null && message.body() instanceof OnceCall) {
      var _ = mail.mailbox.undo(); // a remembered call would make its repeats wait for a reply
    }
    CallerPort callers = process.callers();
    Pid pid = process.pid();
    callers
        .callerOf(item)
        .ifPresent(call -> output.execute(() -> callers.refuseType(pid, call, why)));
  }

  /** Otherwise a timer that sets the next one would end for good. It ends with its process. */
  private void repeatLater(Object item) {
    repeats++;
    Pid pid = process.pid();
    Runnable repeat =
        () -> {
          if (pid.equals(process.pid())) {
            repeats--;
            held.add(item, Origin.PROCESS);
          }
        };
    var _ = ports.clocks().timers().after(REPEAT_DELAY, () -> process.send(repeat));
  }

  /** Whether a refused timer or signal waits for its next try. */
  public boolean hasRepeats() {
    return repeats > 0;
  }

  /** Tells the sender that the message may have run, and counts the step. */
  private void failAfterEffects(Object item, String refusal) {
    String reason = "refused after its handler had made a call or had another effect: " + refusal;
    WorkerMail mail = row.mailIfAny();
    if (mail != null && mail.mailbox.undo() instanceof OnceCall call) {
      mail.answer(call.replyTo().alias(), new OnceCall.Failed(true, reason));
    } else {
      tellCaller(
          item, reason, call -> process.callers().fail(call, new ExitReason.Shutdown(reason)));
    }
    steps++;
  }

  private void tellCaller(Object item, String reason, Consumer<Alias> tell) {
    process
        .callers()
        .callerOf(item)
        .ifPresentOrElse(
            tell, () -> ports.listener().onWarning(activation, "dropped a message", reason));
  }

  private Outcome onFailure(CodeRun running, Object item, Throwable thrown, boolean hasState) {
    ExitReason reason =
        thrown instanceof ProcessExit exit
            ? exit.reason()
            : new ExitReason.Crashed(String.valueOf(thrown));
    boolean isLoop =
        running.origin == Origin.PROCESS
            && !hasServed
            && lastCrash != null
            && ports.clocks().ticker().nowNanos() - startNanos < START_NANOS;
    boolean isFailedStart = !reason.isExpected() && (running.origin == Origin.INIT || isLoop);
    Ending ending = Ending.byRule(type.restart(), reason);
    boolean restarts =
        hasState
            && !isFailedStart
            && !ending.deletes()
            && !reason.isExpected()
            && !reason.isRelinquished()
            && !process.isKilled();
    WorkerMail mail = row.mailIfAny();
    boolean isAnswered = mail != null && mail.mailbox.fail(Ending.describe(reason));
    Optional<Alias> caller = isAnswered ? Optional.empty() : process.callers().callerOf(item);
    failure = new Failure(thrown, caller, restarts);
    if (isAnswered && !restarts) {
      steps++;
    }
    return restarts ? new Outcome.Crashed() : new Outcome.Failed(ending, isAnswered, isFailedStart);
  }

  /** The exception that ends the activation, if any. */
  @Nullable Throwable thrown() {
    return failure == null ? null : failure.thrown;
  }

  boolean hasServed() {
    return hasServed;
  }

  // Restarts

  /** If so, the process calls {@link WorkerLoop#endCrashed}, and replaces itself. */
  public boolean hasCrashed() {
    return failure != null && failure.restarts;
  }

  /** Runs {@code terminate}, whose output is held like that of a message, and counts the step. */
  ExitReason terminateCrashed() {
    ExitReason reason = process.reasonFor(requireNonNull(failure).thrown);
    process.enterUserCode();
    try {
      server.terminate(reason);
    } catch (Throwable thrown) {
      reason = process.reasonFor(thrown);
    } finally {
      process.leaveUserCode();
    }
    requireNonNull(run).undo();
    run = null;
    steps++;
    return reason;
  }

  /** Forgets what ends with the crashed process. */
  Crash reset(ExitReason reason) {
    Failure cause = requireNonNull(failure);
    failure = null;
    lastCrash = reason;
    hasServed = false;
    repeats = 0;
    return new Crash(reason, cause.caller, held.keepOnlyOthers());
  }

  /** The exit reason of the previous process. */
  public ExitReason lastCrash() {
    return lastCrash == null ? ExitReason.killed() : lastCrash;
  }
}
