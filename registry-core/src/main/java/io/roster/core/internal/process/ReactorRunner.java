package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.LateCalls;
import io.roster.core.internal.hook.MonitorEvent;
import io.roster.core.internal.hook.Reactor;
import io.roster.core.internal.hook.Reactor.Reaction;
import io.roster.core.internal.process.Mailbox.SystemTask;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.internal.scheduler.Dispatcher;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.internal.scheduler.TurnStreak;
import io.roster.core.process.RunsOn;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions.StartRelations;
import io.roster.core.process.TraceEvent;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Reactor} in turns. A turn borrows a thread until the mailbox is empty. */
final class ReactorRunner implements Runner {

  /** A busy server checks its time slice after this many messages. */
  private static final int BATCH = 256;

  /** Long enough for a fast server to keep up with several senders on its carrier. */
  private static final long SLICE_NANOS = 100_000;

  private static final int SPIN_PAUSES = 32;

  private static final int CLOCK_CHECK_INTERVAL = 32;

  private final Reactor reactor;
  private final RunsOn runsOn;

  /** Acts as the parent of a server that another node started. */
  private final @Nullable Pid partner;

  private final @Nullable TurnStreak streak = Dispatcher.ON_CARRIERS ? null : new TurnStreak();

  private volatile @Nullable Request current;

  /** The remote call being handled. */
  private Signal.@Nullable Message call;

  /** Null unless the server has missed a deadline since it was idle. */
  private volatile @Nullable LateCalls late;

  private boolean begun;

  /** Also read by the processes that this one starts during its init. */
  private boolean awaited;

  private long handled;
  private long busyNanos;

  ReactorRunner(Reactor reactor, RunsOn runsOn, StartRelations relations) {
    this.partner = relations.partner().orElse(null);
    this.reactor = reactor;
    this.runsOn = runsOn;
    this.awaited = relations.awaited();
  }

  @Override
  public void schedule(ProcessCell cell, boolean callerParks) {
    Dispatcher dispatcher = cell.system().dispatcher;
    if (streak != null && streak.onScheduled(!begun)) {
      dispatcher.runBehindOthers(runsOn, cell);
    } else if (callerParks) {
      dispatcher.runForCaller(runsOn, cell);
    } else {
      dispatcher.run(runsOn, cell);
    }
  }

  @Override
  public void run(ProcessCell cell, ThreadContext context) {
    do {
      turn(cell, context);
      if (streak != null && streak.isOver() && cell.isAlive() && !cell.mailbox().isEmpty()) {
        schedule(cell, false);
        return;
      }
    } while (cell.isAlive() && !cell.tryIdle());
  }

  @Override
  public void ended(ProcessCell cell, ExitReason reason) {
    cell.system().guarded("ended", () -> reactor.ended(reason));
  }

  @Override
  public String label() {
    return reactor.label();
  }

  Object state() {
    return reactor.state();
  }

  @Override
  public long handled() {
    return handled;
  }

  @Override
  public long busyNanos() {
    return busyNanos;
  }

  @Override
  public boolean isAwaited() {
    return awaited;
  }

  @Override
  public void started() {
    awaited = false;
  }

  @Override
  public @Nullable Request current() {
    return current;
  }

  @Override
  public Signal.Message envelope(Object message) {
    Request request = current;
    if (request != null) {
      return request.envelope(message);
    }
    Signal.Message known = call;
    return known == null
        ? new Signal.Message(message)
        : new Signal.Message(message, known.deadlineNanos(), known.monitor(), known.traceparent());
  }

  @Override
  public List<Pid> callers() {
    Request request = current;
    return request == null ? List.of() : List.of(request.from());
  }

  private void turn(ProcessCell cell, ThreadContext context) {
    long turnBegan = System.nanoTime();
    cell.enter(Thread.currentThread());
    try {
      drain(cell, context, turnBegan);
    } finally {
      long turnEnded = System.nanoTime();
      if (streak != null) {
        streak.onTurn(turnBegan, turnEnded);
      }
      busyNanos += turnEnded - turnBegan;
      leave(cell);
    }
  }

  private static void leave(ProcessCell cell) {
    cell.leave();
    // Clear the interrupt, because the thread may run another process next.
    Thread.interrupted();
    if (!cell.isAlive()) {
      cell.system().exits.codeReturned(cell);
    }
  }

  private void drain(ProcessCell cell, ThreadContext context, long turnBegan) {
    if (!begun && cell.isAlive()) {
      begun = true;
      if (!perform(cell, () -> reactor.begin(new LocalContext(cell)))) {
        return;
      }
    }
    int taken = 0;
    boolean wasCall = false;
    long sliceBegan = turnBegan;
    while (cell.isAlive() && !cell.isSuspended()) {
      Object item = next(cell);
      if (item == null && taken > 0 && streak != null && maySpin(cell, context)) {
        item = streak.spin.await(() -> next(cell), wasCall ? 1 : SPIN_PAUSES);
      }
      if (item == null) {
        if (late != null) {
          late = null;
        }
        break;
      }
      taken++;
      handled++;
      wasCall = item instanceof Request;
      if (!take(cell, item)) {
        break;
      }
      if (streak != null
          && taken % CLOCK_CHECK_INTERVAL == 0
          && streak.isOverAt(System.nanoTime())) {
        break;
      }
      if (taken % BATCH == 0 && System.nanoTime() - sliceBegan > SLICE_NANOS) {
        yieldCarrier();
        sliceBegan = System.nanoTime();
      }
    }
  }

  /** Spinning must not delay queued work or a thread that this turn has woken. */
  private static boolean maySpin(ProcessCell cell, ThreadContext context) {
    return !context.hasWoken() && cell.system().dispatcher.maySpin();
  }

  private static @Nullable Object next(ProcessCell cell) {
    Mailbox mailbox = cell.mailbox();
    Object item = cell.isAlive() ? mailbox.take(cell) : null;
    if (item != null) {
      mailbox.release();
    }
    return item;
  }

  /** Virtual threads are not preempted, so a busy server must yield. */
  @SuppressWarnings("ThreadPriorityCheck") // only fairness depends on it
  private static void yieldCarrier() {
    Thread.yield();
  }

  /** Whether the message is a call that would not get its turn in time. Thread-safe. */
  boolean wouldBeLate(ProcessCell cell, Object item) {
    LateCalls known = late;
    return known != null && !known.admits(restNanos(item), cell.mailboxLength());
  }

  /** Unlimited for a message whose sender could not be told of a refusal. */
  private static long restNanos(Object item) {
    long deadline =
        switch (item) {
          case Request request -> request.deadlineNanos();
          case Signal.Message call when call.monitor() != null -> call.deadlineNanos();
          default -> Deadlines.NEVER;
        };
    return deadline == Deadlines.NEVER ? Long.MAX_VALUE : deadline - System.nanoTime();
  }

  /** Drops, refuses or handles the item. Returns whether the process goes on. */
  private boolean take(ProcessCell cell, Object item) {
    LateCalls known = late;
    if ((item instanceof Request request && cell.system().dropIfOver(request))
        || (item instanceof Signal.Message message && cell.system().dropIfExpired(message))) {
      known = known == null ? new LateCalls() : known;
      known.onMissed();
      late = known;
      return true;
    }
    return known == null ? handle(cell, item) : handleIfInTime(cell, item, known);
  }

  private boolean handleIfInTime(ProcessCell cell, Object item, LateCalls known) {
    long restNanos = restNanos(item);
    if (!known.mayRun(restNanos, cell.mailboxLength())) {
      known.onMissed();
      refuse(cell, item);
      return true;
    }
    long began = cell.system().ticker().nowNanos();
    boolean goesOn = handle(cell, item);
    known.onHandled(restNanos != Long.MAX_VALUE, cell.system().ticker().nowNanos() - began);
    if (known.isOver()) {
      late = null;
    }
    return goesOn;
  }

  private static void refuse(ProcessCell cell, Object call) {
    ProcessRuntime system = cell.system();
    SendResult why = cell.refuseLate(cell.pid());
    if (call instanceof Request request) {
      request.refuse(new Request.Outcome.Refused(why));
    } else if (call
        instanceof
        Signal.Message(var body, var deadlineNanos, Ref(NodeId node, long id), var traceparent)) {
      system.gateway.refuseCall(cell.pid(), new Alias(node, id), why);
    }
  }

  private boolean handle(ProcessCell cell, Object item) {
    return switch (item) {
      case Request request -> handleRequest(cell, request);
      case Signal.Message call -> handleCall(cell, call);
      case Signal.Exit exit when cell.isParent(exit.from()) || exit.from().equals(partner) ->
          perform(cell, () -> new Reaction.Stop(exit.reason()));
      case Signal.Stop(Pid from, ExitReason reason) ->
          perform(cell, () -> new Reaction.Stop(reason));
      case Signal.Down down when cell.mailbox().isFlushed(down) -> true;
      case MonitorEvent event ->
          event.isFlushed() || perform(cell, () -> react(cell, event.body()));
      case SystemTask task -> {
        task.run();
        yield true;
      }
      default -> perform(cell, () -> react(cell, item));
    };
  }

  private boolean handleRequest(ProcessCell cell, Request request) {
    // Write before checking liveness: either Exits sees the request, or this sees the exit.
    current = request;
    if (!cell.isAlive()) {
      request.serverEnded(cell.pid(), cell.reasonAfterExit());
      return false;
    }
    Object body = request.body();
    try {
      return body == null || perform(cell, () -> react(cell, body, request.traceparent()));
    } finally {
      if (!request.isDone() && !cell.isInherited()) {
        request.watch(cell);
      }
      current = null;
    }
  }

  private boolean handleCall(ProcessCell cell, Signal.Message call) {
    this.call = call;
    try {
      return perform(cell, () -> react(cell, call.body(), call.traceparent()));
    } finally {
      this.call = null;
    }
  }

  private Reaction react(ProcessCell cell, Object item, String traceparent) throws Exception {
    return traceparent.isEmpty()
        ? react(cell, item)
        : cell.system().tracing().handle(item, traceparent, () -> react(cell, item));
  }

  private Reaction react(ProcessCell cell, Object item) throws Exception {
    if (!cell.isTraced()) {
      return reactor.on(item);
    }
    cell.trace(new TraceEvent.Took(cell.pid(), item));
    long begunAt = System.nanoTime();
    try {
      return reactor.on(item);
    } finally {
      cell.trace(new TraceEvent.Handled(cell.pid(), item, System.nanoTime() - begunAt));
    }
  }

  private boolean perform(ProcessCell cell, Callable<Reaction> code) {
    ExitReason reason;
    try {
      Reaction reaction = code.call();
      if (reaction instanceof Reaction.Stop(ExitReason requested)) {
        reason = requested;
      } else {
        return true;
      }
    } catch (Throwable thrown) {
      reason = Exits.reasonFor(cell, thrown);
    } finally {
      // A handler may leave the flag set. A kill is not lost: it first marks the process dead.
      Thread.interrupted();
    }
    if (cell.isAlive()) {
      cell.system().exits.terminate(cell, terminate(cell, reason));
    }
    return false;
  }

  private ExitReason terminate(ProcessCell cell, ExitReason reason) {
    try {
      reactor.end(reason);
      return reason;
    } catch (Throwable thrown) {
      return Exits.reasonFor(cell, thrown);
    }
  }
}
