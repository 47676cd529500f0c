package io.roster.core.internal.named;

import static java.util.Objects.requireNonNullElse;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pending calls of one sender to one name in order. Thread-safe.
 *
 * <p>A call to a process that has exited returns to its position. So a call for a new owner waits
 * for those that the former one has. If it stops waiting, they can no longer return, and fail.
 *
 * <p>Nothing is sent under the lock: a send may yield, and the threads of links take the lock.
 */
final class NameCallQueue {

  /** Limits the wait for a former owner, which may still run and defer a reply on purpose. */
  private static final long HOLD_NANOS_MAX = 250_000_000L;

  private static final long POLL_NANOS = 10_000;
  private static final int UNSENT_MAX = 65_536;
  private static final int RETURNS_MAX = 10;

  private final NameCalls calls;
  private final NameCalls.Key key;

  // Guarded by this, as are the fields of calls and targets.
  private final NavigableMap<Long, Call> unsent = new TreeMap<>();
  private long issued;
  private int pending;
  private boolean isRemoved;

  /** Where the last call went. */
  private @Nullable Target current;

  /** The last owner that turned out to have exited. */
  private @Nullable Pid gone;

  /** The one thread that is sending. */
  private @Nullable Thread sending;

  private static final class Target {
    final Pid pid;
    int unanswered;
    boolean isAwaited;

    Target(Pid pid) {
      this.pid = pid;
    }
  }

  NameCallQueue(NameCalls calls, NameCalls.Key key) {
    this.calls = calls;
    this.key = key;
  }

  /** Must precede each {@link #add}. Returns false if the caller needs a new queue. */
  synchronized boolean reserve() {
    pending++;
    return !isRemoved;
  }

  void add(Request request, @Nullable Pid owner, Object body) {
    var call = new Call(request, body, owner);
    if (!request.sentBy(call).prepare(call.body, call::probableServer)) {
      return;
    }
    if (!enqueue(call)) {
      request.refuse(
          new Request.Outcome.NotSent(
              UNSENT_MAX + " calls of this sender are waiting for the owner of " + key.name()));
    } else if (owner == null) {
      call.search(Optional.empty());
    } else {
      sendReady();
    }
  }

  private synchronized boolean enqueue(Call call) {
    if (call.hasEnded || unsent.size() >= UNSENT_MAX) {
      return false;
    }
    call.number = ++issued;
    unsent.put(call.number, call);
    return true;
  }

  /** Sends all waiting calls to {@code owner}. On return, they are on their way. */
  void flush(Pid owner) {
    boolean isInterrupted = false;
    while (redirect(owner)) {
      if (!sendReady()) {
        // An interrupted thread does not park, and so could keep the sender from its carrier.
        isInterrupted |= Thread.interrupted();
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether a call is still to be sent. */
  private synchronized boolean redirect(Pid owner) {
    if (owner.equals(gone) || Thread.currentThread().equals(sending)) {
      return false;
    }
    if (sending != null) {
      return true;
    }
    var unused = switchTo(owner);
    unsent.values().forEach(call -> call.to = owner);
    return !unsent.isEmpty();
  }

  private Target switchTo(Pid owner) {
    if (current == null || !current.pid.equals(owner)) {
      current = new Target(owner);
    }
    return current;
  }

  /** Returns false if another thread is doing that. */
  private boolean sendReady() {
    synchronized (this) {
      if (sending != null) {
        return false;
      }
      sending = Thread.currentThread();
    }
    for (Runnable send = take(); send != null; send = take()) {
      calls.system.guarded("a call by name", send);
    }
    return true;
  }

  /** The send of the first call. Null ends the turn of the sending thread. */
  private synchronized @Nullable Runnable take() {
    Call first = unsent.isEmpty() ? null : unsent.get(unsent.firstKey());
    if (first != null && first.to != null) {
      Pid to = current != null && first.to.equals(gone) ? current.pid : first.to;
      if (current == null || current.unanswered == 0 || current.pid.equals(to)) {
        unsent.remove(first.number);
        first.sentTo = switchTo(to);
        first.sentTo.unanswered++;
        return () -> {
          if (!calls.monitors.isEmpty()) {
            calls.monitors.flush(key, to);
          }
          first.request.deliver(to, first.body);
        };
      }
      await(current, first.remainingNanos() / 2);
    }
    sending = null;
    return null;
  }

  private void await(Target former, long nanos) {
    if (!former.isAwaited) {
      former.isAwaited = true;
      var delay = Duration.ofNanos(Math.clamp(nanos, 0, HOLD_NANOS_MAX));
      var unused = calls.timers.after(delay, () -> abandon(former));
    }
  }

  private void abandon(Target former) {
    synchronized (this) {
      if (former.equals(current)) {
        current = null;
      }
    }
    sendReady();
  }

  private final class Call implements Request.ByName {
    private final Request request;
    private final Object body;
    private long number;
    private int returns;
    private boolean hasEnded;

    /** Null during a search. */
    private @Nullable Pid to;

    private @Nullable Target sentTo;

    private Call(Request request, Object body, @Nullable Pid to) {
      this.request = request;
      this.body = body;
      this.to = to;
    }

    private Pid probableServer() {
      synchronized (NameCallQueue.this) {
        return requireNonNullElse(to, Pid.outside(calls.system.node()));
      }
    }

    private long remainingNanos() {
      long deadline = request.deadlineNanos();
      return deadline == Deadlines.NEVER ? Long.MAX_VALUE : deadline - System.nanoTime();
    }

    private void search(Optional<Pid> exited) {
      var unused =
          calls
              .find(key.name(), exited, Duration.ofNanos(remainingNanos()))
              .thenAccept(owner -> onSearched(owner, exited));
    }

    private void onSearched(Optional<Pid> owner, Optional<Pid> exited) {
      synchronized (NameCallQueue.this) {
        if (to != null) {
          return; // a flush was faster
        }
        owner.ifPresentOrElse(pid -> to = pid, () -> unsent.remove(number));
      }
      if (owner.isPresent()) {
        sendReady();
      } else {
        var name = new Named(key.name(), calls.system.node().name());
        request.refuse(
            new Request.Outcome.ServerEnded(
                exited.isPresent() ? exited.get() : name, ExitReason.noProcess()));
      }
    }

    @Override
    public boolean tryAgain() {
      Pid exited;
      synchronized (NameCallQueue.this) {
        if (sentTo == null || !sentTo.equals(current) || ++returns > RETURNS_MAX) {
          return false;
        }
        exited = sentTo.pid;
        gone = exited;
        to = null;
        leaveTarget();
        unsent.put(number, this);
      }
      search(Optional.of(exited));
      return true;
    }

    private void leaveTarget() {
      if (sentTo != null) {
        sentTo.unanswered--;
        sentTo = null;
      }
    }

    @Override
    public void onEnded() {
      synchronized (NameCallQueue.this) {
        if (hasEnded) {
          return;
        }
        hasEnded = true;
        leaveTarget();
        unsent.remove(number);
        if (--pending == 0) {
          isRemoved = true;
          calls.queues.remove(key);
        }
        if (unsent.isEmpty()) {
          return;
        }
      }
      sendReady();
    }
  }
}
