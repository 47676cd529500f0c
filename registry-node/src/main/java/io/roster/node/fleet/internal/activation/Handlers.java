package io.roster.node.fleet.internal.activation;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessExit;
import io.roster.core.server.Follow;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's code of an activation, and accepts or undoes what each run has done. Confined to
 * the process, except for {@link #onLongRun}.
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

  private final WorkerLoop<S> loop;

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

  Handlers(WorkerLoop<S> loop) {
    this.loop = loop;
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
    return loop.row.mail().mailbox;
  }

  /** Empty if the worker has had no mail. */
  public Optional<DurableMailbox> mailboxIfAny() {
    return Optional.ofNullable(loop.row.mailIfAny()).map(mail -> mail.mailbox);
  }

  /** Whether the handler of this call runs, and its changes can be discarded. */
  public boolean canUndo(Alias call) {
    return loop.type.isMovable()
        && !loop.activation.hasUnencodedState()
        && current instanceof Signal.Message message
        && new Ref(call.node(), call.id()).equals(message.monitor());
  }

  /** Returns why a call must not leave: its handler is refused, whatever else it does. */
  public Optional<String> beforeCall() {
    CodeRun running = run;
    if (running != null && current != null) {
      if (running.refusal == null && !running.hasEffects && canRefuse(running)) {
        running.refusal = loop.row.refusalOfSends().orElse(null);
      }
      if (running.refusal != null) {
        return Optional.of(running.refusal);
      }
      running.onEffect();
    }
    if (maySendEarly()) {
      loop.output.flush(); // the call must not overtake an earlier cast to the same server
    }
    return Optional.empty();
  }

  /** Sends the output that waits only for the end of the handler. Runs beside that handler. */
  public void onLongRun(Duration duration) {
    if (maySendEarly()) {
      if (loop.output.isHolding()) {
        loop.row.adviseNoRollback(
            "its replies and other output wait for the end of a slow handler");
      }
      if (duration.compareTo(HOLD_MAX) >= 0) {
        loop.output.stopHolding();
      }
    }
  }

  private boolean maySendEarly() {
    return !loop.type.durability().holdsAnswers() && !loop.ports.limits().mayRefuse();
  }

  /** A start cannot be refused, and neither can a message whose state or output is out. */
  private boolean canRefuse(CodeRun running) {
    return running.origin != Origin.INIT && !running.hasAcceptedPart && !loop.output.hasSentEarly();
  }

  // Starts

  /** Starts the server with its last good state, if it has one. An exception gives a stop. */
  Init<S> runStart(ByteString args) {
    boolean isNew = loop.server.good() == null;
    run = new CodeRun(Origin.INIT);
    current = START;
    loop.process.enterUserCode();
    try {
      Init<S> init = loop.server.start(loop.process.newContext(), args, loop.output);
      if (init instanceof Init.Ok<S>) {
        loop.row.onStarted(isNew);
      }
      return init;
    } catch (Throwable thrown) {
      failure = new Failure(thrown, Optional.empty(), false);
      return new Init.Stop<>(new ExitReason.Crashed(String.valueOf(thrown)));
    } finally {
      run = null;
      current = null;
      loop.process.leaveUserCode();
      startNanos = loop.ports.clocks().ticker().nowNanos();
    }
  }

  /** Ends the step of a start that has succeeded. */
  void followStart(Follow follow) {
    if (follow instanceof Follow.Continue(Object message)) {
      serve(new Signal.Message(message), Origin.INIT, true);
    } else {
      follow(follow);
      loop.endStep();
    }
  }

  private void follow(Follow follow) {
    loop.process.setIdleTimeout(
        follow instanceof Follow.IdleAfter(Duration timeout) ? timeout : null);
  }

  // Messages

  /** Takes one step. A message that was held is not fresh. */
  void serve(Object item, boolean isFresh) {
    serve(item, loop.held.takeOrigin(item), isFresh);
  }

  private void serve(Object item, Origin origin, boolean isFresh) {
    if (origin == Origin.OTHERS && !hasServed) {
      hasServed = true;
    }
    long begunNanos = loop.process.beforeHandler(item);
    loop.beginOutput();
    var running = new CodeRun(origin);
    run = running;
    if (!loop.type.traits().rollsBack()) {
      skipRollback(origin);
    }
    WorkerMail mail = loop.row.mailIfAny();
    Object opened;
    Next<S> next;
    try {
      opened = mail == null ? item : mail.open(item);
      next = runHandler(running, item, opened, isFresh);
      // Not inside the user's code: a write must not contain a step that has not been counted.
      accept(running, item, next);
    } catch (Throwable thrown) {
      undo(running, item, thrown);
      return;
    }
    run = null;
    loop.process.afterHandler(item, begunNanos);
    loop.endOutput(item);
    switch (next) {
      case Next.Proceed<S>(S _, Follow follow) -> follow(follow);
      case Next.Unhandled<S> _ -> loop.process.onUnhandled(opened);
      case Next.Stop<S> _ -> {}
    }
    loop.endStep(next instanceof Next.Stop<S>(ExitReason reason, S _) ? reason : null);
  }

  /** A message that may be refused needs a state to return to. */
  private void skipRollback(Origin origin) {
    if (!maySendEarly()) {
      loop.row.encodeState();
      return;
    }
    loop.output.stopHolding();
    if (!loop.activation.hasUnencodedState() && loop.type.isMovable() && origin != Origin.INIT) {
      loop.activation.onUnencoded();
    }
  }

  /** If output waits for a write, a message and its continuations succeed or fail together. */
  private Next<S> runHandler(CodeRun running, Object item, Object opened, boolean isFresh)
      throws Exception {
    UserServer<S, ?, ?> server = loop.server;
    current = item;
    loop.process.enterUserCode();
    try {
      Next<S> next = handleInTrace(item, opened, isFresh);
      while (next instanceof Next.Proceed<S>(S after, Follow.Continue(Object more))
          && !loop.process.isKilled()) {
        if (maySendEarly()) {
          accept(running, item, next);
          running.hasAcceptedPart = true;
          loop.output.flush();
        } else {
          server.continueWith(after);
        }
        next = server.handle(new Signal.Message(more));
      }
      return next;
    } finally {
      loop.process.leaveUserCode();
      current = null;
    }
  }

  /** The process has begun the span of a fresh message. A reliable send has a stored trace. */
  private Next<S> handleInTrace(Object item, Object opened, boolean isFresh) throws Exception {
    UserServer<S, ?, ?> server = loop.server;
    if (item instanceof Signal.Message message && message.body() instanceof MailMessage.Post post) {
      var traced = Signal.Message.of(opened).withTrace(post.message().traceparent());
      return loop.process.traceLate(traced, () -> server.handle(opened));
    }
    return isFresh
        ? server.handle(opened)
        : loop.process.traceLate(item, () -> server.handle(opened));
  }

  private void accept(CodeRun running, Object item, Next<S> next) {
    if (running.refusal != null) {
      throw new ChangeGate.Refused(running.refusal);
    }
    ChangeGate gate = canRefuse(running) ? loop.ports.limits() : ChangeGate.OPEN;
    if (next instanceof Next.Stop<S>(ExitReason reason, S _) && loop.isFinal(reason)) {
      gate.checkDeletion();
    }
    checkState(running.excess == null, "the reply cannot be sent: %s", running.excess);
    // Each repeat would repeat its effects, so it may overfill the outbox.
    loop.row.accept(next, gate, running.hasEffects && isRepeatedIfRefused(running, item));
  }

  private static boolean isRepeatedIfRefused(CodeRun running, Object item) {
    return running.origin == Origin.PROCESS || isStored(item);
  }

  private static boolean isStored(Object item) {
    return item instanceof Signal.Message message
        && (message.body() instanceof MailMessage.Post || message.body() instanceof WorkerMail.Due);
  }

  // Refusals and failures

  private void undo(CodeRun running, Object item, Throwable thrown) {
    String refusal =
        thrown instanceof ChangeGate.Refused refused ? refused.reason() : running.refusal;
    loop.row.encodeState();
    loop.output.dropCurrent();
    try {
      loop.server.rollBack();
    } catch (RuntimeException e) {
      thrown.addSuppressed(e);
      onFailure(running, item, refusal == null ? thrown : e, false);
      return;
    }
    if (refusal == null) {
      onFailure(running, item, thrown, true);
      return;
    }
    run = null;
    if (running.hasEffects && !isRepeatedIfRefused(running, item)) {
      failAfterEffects(item, refusal);
    } else {
      running.undo();
      refuse(item, running.origin, refusal);
    }
  }

  /** Tells the sender that the message has not run, and ends the step. */
  void refuse(Object item, Origin origin, String reason) {
    WorkerMail mail = loop.row.mailIfAny();
    if (mail == null || !mail.mailbox.refuse(reason)) {
      if (origin == Origin.PROCESS && repeats < REPEATS_MAX) {
        repeatLater(item);
      } else if (item instanceof Signal.Message message && ExitMessages.isCall(message)) {
        tellCaller(item, reason, call -> loop.process.callers().refuse(call, reason));
      } else {
        // A reply address in any other message belongs to a call that an earlier handler has had.
        var passedOn = new ExitReason.Shutdown("refused after it had been passed on: " + reason);
        tellCaller(item, reason, call -> loop.process.callers().fail(call, passedOn));
      }
    }
    loop.endFailedStep();
  }

  /** Otherwise a timer that sets the next one would end for good. It ends with its process. */
  private void repeatLater(Object item) {
    repeats++;
    Pid pid = loop.process.pid();
    Runnable repeat =
        () -> {
          if (pid.equals(loop.process.pid())) {
            repeats--;
            loop.held.add(item, Origin.PROCESS);
          }
        };
    var _ = loop.ports.clocks().timers().after(REPEAT_DELAY, () -> loop.send(repeat));
  }

  /** Tells the sender that the message may have run, and ends the step. */
  private void failAfterEffects(Object item, String refusal) {
    String reason = "refused after its handler had made a call or had another effect: " + refusal;
    WorkerMail mail = loop.row.mailIfAny();
    if (mail != null && mail.mailbox.undo() instanceof OnceCall call) {
      mail.answer(call.replyTo().alias(), new OnceCall.Failed(true, reason));
    } else {
      tellCaller(
          item, reason, call -> loop.process.callers().fail(call, new ExitReason.Shutdown(reason)));
    }
    loop.endFailedStep();
  }

  private void tellCaller(Object item, String reason, Consumer<Alias> tell) {
    loop.process
        .callers()
        .callerOf(item)
        .ifPresentOrElse(tell, () -> loop.ports.listener().onDropped(loop.activation, reason));
  }

  private void onFailure(CodeRun running, Object item, Throwable thrown, boolean hasState) {
    ExitReason reason =
        thrown instanceof ProcessExit exit
            ? exit.reason()
            : new ExitReason.Crashed(String.valueOf(thrown));
    boolean isLoop =
        running.origin == Origin.PROCESS
            && !hasServed
            && lastCrash != null
            && loop.ports.clocks().ticker().nowNanos() - startNanos < START_NANOS;
    boolean isFailedStart = !reason.isExpected() && (running.origin == Origin.INIT || isLoop);
    boolean restarts =
        hasState
            && !isFailedStart
            && !loop.isFinal(reason)
            && !reason.isExpected()
            && !reason.isRelinquished()
            && !loop.process.isKilled();
    WorkerMail mail = loop.row.mailIfAny();
    boolean isAnswered = mail != null && mail.mailbox.fail(Ending.describe(reason));
    failure =
        new Failure(
            thrown,
            isAnswered ? Optional.empty() : loop.process.callers().callerOf(item),
            restarts);
    if (restarts) {
      return;
    }
    if (isAnswered) {
      loop.endFailedStep();
    }
    if (isFailedStart) {
      loop.starter.fail(reason);
    } else {
      loop.activation.stop(reason, loop.isFinal(reason));
    }
  }

  /** The exception that ends the activation, if any. */
  @Nullable Throwable thrown() {
    return failure == null ? null : failure.thrown;
  }

  boolean hasServed() {
    return hasServed;
  }

  // Restarts

  /**
   * If so, the process calls {@link #endCrashed}, replaces itself, and calls {@link #onReplaced}.
   */
  public boolean hasCrashed() {
    return failure != null && failure.restarts;
  }

  /** Runs {@code terminate}, whose output is held like that of a message, and ends the step. */
  public Crash endCrashed() {
    Failure cause = requireNonNull(failure);
    failure = null;
    ExitReason reason = loop.process.reasonFor(cause.thrown);
    loop.process.enterUserCode();
    try {
      loop.server.terminate(reason);
    } catch (Throwable thrown) {
      reason = loop.process.reasonFor(thrown);
    } finally {
      loop.process.leaveUserCode();
    }
    requireNonNull(run).undo();
    run = null;
    loop.activation.enter(Life.RESTARTING);
    loop.endFailedStep();
    lastCrash = reason;
    hasServed = false;
    repeats = 0;
    return new Crash(reason, cause.caller, loop.held.keepOnlyOthers());
  }

  /** A new process has the mailbox. */
  public void onReplaced() {
    loop.starter.onReplaced(lastCrash());
  }

  /** The exit reason of the previous process. */
  public ExitReason lastCrash() {
    return lastCrash == null ? ExitReason.killed() : lastCrash;
  }
}
