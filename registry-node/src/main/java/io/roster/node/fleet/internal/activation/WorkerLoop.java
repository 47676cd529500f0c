package io.roster.node.fleet.internal.activation;

import com.google.common.collect.Comparators;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@link Activation} that runs in its process: holds the messages and the output,
 * and takes the steps that the activation allows. Confined to the process, except for the methods
 * that send a {@link Task}, and for {@link #onExit} and {@link #onMoved}.
 *
 * <p>If a handler throws, the process exits and this object continues in a new one. The held
 * messages and output stay, so a restart does not wait for the store.
 */
public final class WorkerLoop<S> {
  /** Work for the loop, which the process runs in order with its messages. */
  public record Task(Runnable action) {}

  private static final int PROVING_STEPS = 3;

  final Activation activation;
  final WorkerType<S, ?, ?> type;
  final ActivationPorts ports;
  final ProcessPort process;
  final UserServer<S, ?, ?> server;
  final HeldMessages held = new HeldMessages();
  final HeldOutput output;
  final WorkerRow<S> row;
  final Starter<S> starter = new Starter<>(this);
  final Handlers<S> handlers = new Handlers<>(this);

  /** The number of steps that have had output, with or without success. */
  private long steps;

  private @Nullable ExitReason stopRequest;

  /** Present once the activation has told the process to exit. */
  private volatile @Nullable ExitMessages departure;

  /** For the idle timeout, or for the next load of a lost row. */
  private volatile Timers.@Nullable Scheduled timer;

  private boolean awaitsRoom;
  private volatile boolean hasQueuedNudge;
  private volatile boolean hasQueuedEviction;
  private volatile boolean hasFlushTimer;
  volatile long usedNanos;

  public WorkerLoop(
      Activation activation, WorkerType<S, ?, ?> type, ActivationPorts ports, ProcessPort process) {
    this.activation = activation;
    this.type = type;
    this.ports = ports;
    this.process = process;
    row = new WorkerRow<>(this);
    server = new UserServer<>(ports.codec(), type, process.callers());
    output = new HeldOutput(type.durability().holdsAnswers());
    usedNanos = ports.clocks().ticker().nowNanos();
  }

  public Activation activation() {
    return activation;
  }

  public WorkerType<S, ?, ?> type() {
    return type;
  }

  /** Takes the process's messages and signals. */
  public HeldMessages held() {
    return held;
  }

  /** Takes all that the user's code sends. */
  public HeldOutput output() {
    return output;
  }

  public Handlers<S> handlers() {
    return handlers;
  }

  /** Empty while it has no server. */
  public Optional<S> state() {
    return server.state();
  }

  /** Whether an export needs its row to stay as it is. */
  boolean isFrozen() {
    return ports.limits().refuseChange(0, 0).isPresent();
  }

  /** Whether the worker must not restart after this exit. */
  boolean isFinal(ExitReason reason) {
    return switch (type.restart()) {
      case PERMANENT -> false;
      case TRANSIENT -> reason instanceof ExitReason.Normal;
      case TEMPORARY -> !reason.isRelinquished();
    };
  }

  // Tasks

  void send(Runnable task) {
    process.send(new Task(task));
  }

  /** Makes the process ask for its next step. */
  void nudge() {
    if (!hasQueuedNudge) {
      hasQueuedNudge = true;
      send(this::onNudge);
    }
  }

  private void onNudge() {
    hasQueuedNudge = false;
    ports.limits().outage().ifPresent(this::failDueCalls);
  }

  /** While the store is away, callers learn that just before their timeouts. */
  private void failDueCalls(String outage) {
    CallerPort callers = process.callers();
    for (Signal.Message call : held.remove(callers::isDue)) {
      callers.refuse(callers.callerOf(call).orElseThrow(), outage);
    }
    var reason = new ExitReason.Crashed("the call may have run: " + outage);
    output.messages().stream()
        .filter(callers::isDue)
        .forEach(call -> callers.failIfAwaited(call, reason));
    if (!activation.life().isActive() && !activation.hasMoved()) {
      var _ = passivate(); // otherwise an outage would collect a process for every id
    }
  }

  void requestStop(ExitReason reason) {
    send(() -> stopRequest = reason);
  }

  /** Whether the store keeps up with the rows of its type. Otherwise a nudge follows. */
  boolean hasRoom() {
    // The rest of a burst yields to later calls, and to workers that have stayed small.
    boolean yields = awaitsRoom && (steps < PROVING_STEPS || activation.workBytes() > 0);
    awaitsRoom = !ports.limits().rows().mayServe(type.alias(), yields, new Nudge(this));
    return !awaitsRoom;
  }

  private record Nudge(WorkerLoop<?> loop) implements Runnable {
    @Override
    public void run() {
      loop.nudge();
    }
  }

  void evict() {
    if (!hasQueuedEviction) {
      hasQueuedEviction = true;
      send(this::onEviction);
    }
  }

  private void onEviction() {
    Runnable attempt =
        () -> {
          hasQueuedEviction = false;
          var _ = passivate();
        };
    WorkerMail mail = row.mailIfAny();
    if (mail == null) {
      attempt.run();
    } else {
      mail.restFor(attempt);
    }
  }

  // Steps

  /** The process calls this and {@link #take} in turn, after each message and task. */
  public NextStep next() {
    if (!mayStep()) {
      return NextStep.WAIT;
    }
    if (activation.hasUnencodedState() && activation.wantsState()) {
      row.encodeState();
    }
    Life life = activation.life();
    boolean hasWork = life == Life.RESTARTING || held.size() > 0;
    if (stopRequest != null && !hasWork) {
      stop(stopRequest);
    }
    WorkerMail mail = life.isActive() ? row.mailIfAny() : null;
    return activation.next(hasWork || (mail != null && mail.hasWork()));
  }

  private boolean mayStep() {
    return departure == null && !handlers.hasCrashed() && !process.isKilled();
  }

  /**
   * Returns whether another step may follow at once. Otherwise the process checks whether a handler
   * {@linkplain Handlers#hasCrashed has crashed}, and waits for its next message.
   *
   * @param arrived the message or task that the process has just received
   */
  public boolean take(NextStep step, Object arrived) {
    switch (step) {
      case NextStep.Wait() -> {
        return mayStep() && onWait();
      }
      case NextStep.Start start -> starter.start(start);
      case NextStep.Serve() when server.isTerminated() -> starter.restart();
      case NextStep.Serve() -> {
        serveNext(arrived);
        held.releaseCharge();
      }
      case NextStep.Merge(List<Kept> states) -> starter.merge(states);
      case NextStep.Move _, NextStep.Exit _ -> {
        var leaving = new ExitMessages(this, step);
        departure = leaving;
        send(leaving::passOnMessages); // behind all that the activation has delivered
      }
    }
    return true;
  }

  private boolean onWait() {
    if (Ending.STOPPED.equals(stopRequest)) {
      stop(Ending.STOPPED);
      return true;
    }
    Life life = activation.life();
    if (life == Life.UNREACHABLE) {
      var reason = new ExitReason.StateUnreachable(activation.name());
      held.drain().forEach(call -> process.callers().failIfAwaited(call, reason));
      return passivate();
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null && life.isActive() && held.size() == 0) {
      endIfOver(mail, life == Life.DORMANT);
    }
    return false;
  }

  private void stop(ExitReason reason) {
    stopRequest = null;
    activation.stop(reason, false);
  }

  @SuppressWarnings("ReferenceEquality") // two messages may be equal
  private void serveNext(Object arrived) {
    WorkerMail mail = row.mailIfAny();
    Object due = mail == null ? null : mail.takeDue();
    Object next = due == null ? held.next(process.callers()) : due;
    if (next == null) {
      if (mail != null && mail.takeCallbacks()) {
        beginOutput();
        endOutput(null);
      }
      endStep();
    } else if (WorkerMail.isMail(next) && !admit((Signal.Message) next)) {
      endStep();
    } else if (!server.isStarted()) {
      starter.startFor(next, due != null);
    } else {
      usedNanos = ports.clocks().ticker().nowNanos();
      handlers.serve(next, next == arrived);
    }
  }

  /** Returns whether the server handles the message. */
  private boolean admit(Signal.Message message) {
    beginOutput();
    WorkerMail.Verdict verdict = row.mail().admit(message.body());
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

  /** Counts and ends a step whose message has failed or was refused. */
  void endFailedStep() {
    steps++;
    endStep();
  }

  void endStep() {
    endStep(null);
  }

  /** Gives the row to the activation. {@code stop} is the reason if the handler wants to exit. */
  void endStep(@Nullable ExitReason stop) {
    Snapshot latest = row.snapshot();
    process.onRow(latest);
    if (!type.durability().holdsAnswers()) {
      output.release(steps);
    }
    if (stop == null) {
      activation.onStep(steps, latest);
    } else {
      activation.onLastStep(steps, latest, stop, isFinal(stop));
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null) {
      mail.setAlarm();
    }
    if (type.durability() instanceof Durability.Interval(Duration interval) && !hasFlushTimer) {
      hasFlushTimer = true;
      var _ = ports.clocks().timers().after(interval, this::flush);
    }
  }

  private void flush() {
    hasFlushTimer = false;
    activation.demand(RowWriter.Demand.FLUSH);
  }

  // Passivation and expiry

  void setReloadTimer(Duration delay) {
    timer = ports.clocks().timers().after(delay, () -> send(activation::load));
  }

  void setIdleTimer(Duration delay) {
    timer = ports.clocks().timers().after(delay, () -> send(this::onIdleTimer));
  }

  private void onIdleTimer() {
    Duration timeout = type.idleTimeout().orElseThrow();
    Duration rest = timeout.minusNanos(ports.clocks().ticker().nowNanos() - usedNanos);
    if (rest.isPositive()) {
      setIdleTimer(rest);
    } else if (row.mailIfAny() != null && row.mail().isDueSoon()) {
      setIdleTimer(Comparators.max(timeout, Duration.ofMillis(Mail.AHEAD_MILLIS)));
    } else if (!passivate()) {
      setIdleTimer(Comparators.min(timeout, Duration.ofSeconds(1)));
    }
  }

  private boolean passivate() {
    if (activation.isDeclared() || !endIfIdle(false)) {
      return false;
    }
    process.onPassivated();
    return true;
  }

  /** Deletes a state that has expired, and ends a dormant activation that has nothing to do. */
  private void endIfOver(WorkerMail mail, boolean isDormant) {
    boolean isDeclared = activation.isDeclared();
    boolean hasEnded =
        isDeclared ? isDormant && !mail.mailbox.mail().hasMessages() : mail.hasEnded();
    boolean isDone = hasEnded || (isDormant && !isDeclared && !mail.isDueSoon());
    if (isDone && (isFrozen() || !endIfIdle(hasEnded))) {
      mail.poll();
    }
  }

  private boolean endIfIdle(boolean deletes) {
    if (!activation.passivate(() -> held.size() == 0 && process.isMailboxEmpty(), deletes)) {
      return false;
    }
    starter.releaseName(); // early, because a message to its pid could be lost
    return true;
  }

  // The exit

  /** Whether the process exits because the worker has a successor on another node. */
  public boolean isMoving() {
    ExitMessages leaving = departure;
    return leaving != null && leaving.hasForwarded();
  }

  /** False if another process may run already, or this one has a state that was not stored. */
  public boolean maySendAtExit() {
    ExitMessages leaving = departure;
    return leaving == null || leaving.maySend();
  }

  /** Runs the user's {@code terminate}. */
  public void terminate(ExitReason reason) throws Exception {
    server.terminate(reason);
  }

  /** The worker's last process has exited, for any reason. */
  public void onExit(ExitReason reason) {
    Timers.Scheduled set = timer;
    if (set != null) {
      var _ = set.cancel();
    }
    WorkerMail mail = row.mailIfAny();
    if (mail != null) {
      mail.onExit();
    }
    starter.onExit(reason);
    if (!isMoving()) {
      ExitMessages leaving = departure;
      activation.onExited(
          reason, isFinal(reason), leaving == null ? List.of() : leaving.unhandled());
    }
  }

  /**
   * The process of a worker that moves has released all that it had, so its successor may start.
   */
  public void onMoved(ExitReason reason) {
    activation.onExited(reason, false, List.of());
  }
}
