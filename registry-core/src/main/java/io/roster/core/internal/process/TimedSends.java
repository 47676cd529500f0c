package io.roster.core.internal.process;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Delayed messages. A timer for a local pid is cancelled when that process exits. Thread-safe.
 *
 * @see <a href="https://www.erlang.org/doc/apps/erts/erlang.html#send_after/3">send_after</a>
 */
final class TimedSends {

  private final ProcessRuntime system;

  final HeldKeys<TimedSend> byTarget;

  TimedSends(ProcessRuntime system) {
    this.system = system;
    byTarget = new HeldKeys<>(system, (timed, pid) -> timed.cancel());
  }

  TimedSend prepare(Pid from, Destination to, Object message) {
    return new TimedSend(from, to, message);
  }

  /** The messages of the pending timers for a local process. */
  List<Object> messagesFor(Pid pid) {
    return byTarget.of(pid).stream().map(timed -> timed.message).toList();
  }

  /** Counts finished timers that a process still retains. */
  long countLeaked(Pid pid) {
    return byTarget.of(pid).stream().filter(TimedSend::isOver).count();
  }

  final class TimedSend implements Scheduled {

    private static final Scheduled OVER = () -> false;

    private final Pid from;
    private final Object message;

    /** Changes if the target has moved before the timer starts. */
    private volatile Destination to;

    /** Null until scheduled. The first thread to store {@code OVER} sends or cancels. */
    private final AtomicReference<@Nullable Scheduled> timer = new AtomicReference<>();

    private TimedSend(Pid from, Destination to, Object message) {
      this.from = from;
      this.message = message;
      this.to = to;
    }

    /** Starts the timer unless the target is dead. */
    void arm(Duration delay) {
      if (!attachToTarget()) {
        timer.set(OVER);
        return;
      }
      Scheduled scheduled = system.timers().after(delay, this::fire);
      if (!timer.compareAndSet(null, scheduled)) {
        scheduled.cancel();
        forget();
      }
    }

    private boolean attachToTarget() {
      while (to instanceof Pid target && system.isHere(target) && !byTarget.attach(this, target)) {
        Optional<Pid> moved = system.movedTo(target);
        if (moved.isEmpty()) {
          return false;
        }
        to = moved.get();
      }
      return true;
    }

    private void fire() {
      if (!OVER.equals(timer.getAndSet(OVER))) {
        forget();
        system.onUnseen(system.sender.sendNow(from, to, message));
      }
    }

    @Override
    public boolean cancel() {
      Scheduled scheduled = timer.getAndSet(OVER);
      if (OVER.equals(scheduled)) {
        return false;
      }
      forget();
      if (scheduled != null) {
        scheduled.cancel();
      }
      return true;
    }

    @Override
    public Optional<Duration> remaining() {
      Scheduled scheduled = timer.get();
      return scheduled == null ? Optional.empty() : scheduled.remaining();
    }

    private boolean isOver() {
      return OVER.equals(timer.get());
    }

    private void forget() {
      if (to instanceof Pid pid) {
        byTarget.remove(this, pid);
      }
    }
  }
}
