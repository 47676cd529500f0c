package io.roster.core.internal.process;

import static java.lang.invoke.ConstantBootstraps.fieldVarHandle;
import static java.lang.invoke.MethodHandles.lookup;
import static java.util.Objects.requireNonNull;

import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.internal.scheduler.Dispatcher;
import io.roster.core.internal.scheduler.ThreadContext;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The caller's side of a {@link Request}: its first outcome, and the thread or listener that waits
 * for it. It is a superclass so that a call allocates only one object. Thread-safe.
 */
public abstract sealed class PendingOutcome permits Request {

  private static final VarHandle OUTCOME =
      fieldVarHandle(lookup(), "outcome", VarHandle.class, PendingOutcome.class, Outcome.class);
  private static final VarHandle LISTENER =
      fieldVarHandle(lookup(), "listener", VarHandle.class, PendingOutcome.class, Consumer.class);

  final ProcessRuntime system;
  final @Nullable ProcessCell caller;

  @SuppressWarnings("unused") // through OUTCOME
  private volatile @Nullable Outcome outcome;

  private volatile @Nullable Thread waiter;

  /** Cleared atomically by the thread that calls it. */
  private volatile @Nullable Consumer<Outcome> listener;

  PendingOutcome(ProcessRuntime system, @Nullable ProcessCell caller) {
    this.system = system;
    this.caller = caller;
  }

  /** Calls {@link #settle}, unless the request is sent again. */
  abstract boolean complete(Outcome given);

  /** Removes the request's timer, monitor and alias, before the caller sees the outcome. */
  abstract void release();

  abstract boolean canFindServer();

  /** Returns the nanoseconds until the observer wants the next report. */
  abstract long reportWait(Boundary observer);

  /** Returns false if there is an earlier outcome. */
  final boolean settle(Outcome result) {
    if (!OUTCOME.compareAndSet(this, (Outcome) null, result)) {
      return false;
    }
    release();
    Thread waiting = waiter;
    if (waiting != null) {
      ThreadContext.unpark(waiting);
    }
    if (listener != null) {
      notifyListener(result);
    }
    return true;
  }

  /** Waits for the outcome, or times out the request. An interrupt kills a waiting process. */
  public Outcome await(Duration timeout) {
    return awaitFor(timeout).orElseGet(() -> timedOut(timeout));
  }

  Outcome timedOut(Duration timeout) {
    timeOut(timeout);
    return requireNonNull(outcome);
  }

  /** Like {@link #await}, but the request stays pending after the timeout. */
  public Optional<Outcome> awaitFor(Duration timeout) {
    return timeout.isPositive()
        ? awaitUntil(Deadlines.after(Deadlines.saturatedNanos(timeout)))
        : outcome();
  }

  Optional<Outcome> awaitUntil(long deadline) {
    if (outcome != null) {
      return outcome();
    }
    Thread current = Thread.currentThread();
    ProcessCell owner = caller != null && caller.runsOn(current) ? caller : system.threadOwner();
    if (owner != null && !Dispatcher.ON_CARRIERS && owner.spin().await(() -> outcome, 1) != null) {
      return outcome();
    }
    waiter = current;
    Boundary own = owner == null || !canFindServer() ? null : owner.boundary();
    if (own != null) {
      parkObserved(own, owner, deadline);
    } else {
      parkUntil(owner, deadline);
    }
    return outcome();
  }

  private void parkUntil(@Nullable ProcessCell owner, long deadline) {
    do {
      park(owner, deadline);
    } while (outcome == null && !Deadlines.hasPassed(deadline));
  }

  private void parkObserved(Boundary observer, @Nullable ProcessCell owner, long deadline) {
    parkUntil(owner, earlier(deadline, observer.firstWaitNanos()));
    if (outcome != null) {
      return;
    }
    try {
      while (outcome == null && !Deadlines.hasPassed(deadline)) {
        park(owner, earlier(deadline, reportWait(observer)));
      }
    } finally {
      observer.afterWaiting();
    }
  }

  private static long earlier(long deadline, long nanos) {
    long other = Deadlines.after(nanos);
    return deadline != Deadlines.NEVER && deadline - other < 0 ? deadline : other;
  }

  private void park(@Nullable ProcessCell owner, long deadline) {
    if (outcome == null) {
      ProcessCell.park(owner, this, deadline);
    }
    if (outcome == null && Thread.interrupted()) {
      complete(new Outcome.Cancelled());
      throw system.interrupted("waiting for a reply");
    }
  }

  public Optional<Outcome> outcome() {
    return Optional.ofNullable(outcome);
  }

  /** Sets the only listener. It runs once, on the completing thread or now, and must not block. */
  public void whenDone(Consumer<Outcome> action) {
    listener = action;
    Outcome current = outcome;
    if (current != null) {
      notifyListener(current);
    }
  }

  @SuppressWarnings("unchecked") // the field's type
  private void notifyListener(Outcome result) {
    var action = (Consumer<Outcome>) LISTENER.getAndSet(this, (Consumer<Outcome>) null);
    if (action != null) {
      system.guarded("request listener", () -> action.accept(result));
    }
  }

  public void cancel() {
    complete(new Outcome.Cancelled());
  }

  public void timeOut(Duration waited) {
    complete(new Outcome.TimedOut(waited));
  }

  /** Replies directly. Returns false if the request has already completed. */
  public boolean reply(@Nullable Object value) {
    return complete(new Outcome.Replied(value));
  }

  public boolean isDone() {
    return outcome != null;
  }
}
