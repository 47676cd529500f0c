package io.roster.core.machine;

import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Machine} on a {@link Scheduler}: passes it inputs, performs its effects and keeps
 * its timer. Exceptions propagate to the scheduler, but a failed effect does not cancel later ones.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Host<I, E> {
  /**
   * A timer that is at most this early is kept, so that a burst of inputs does not reset it each
   * time.
   */
  private static final long EARLY_NANOS = Duration.ofMillis(5).toNanos();

  private final Machine<I, E> machine;
  private final Scheduler scheduler;
  private final Consumer<E> performer;
  private final ArrayDeque<E> effects = new ArrayDeque<>();
  private boolean isPerforming;
  private Timers.@Nullable Scheduled timer;
  private long timerNanos = Machine.NEVER;

  /** The machine's timer starts with the first input. {@code performer} runs on the scheduler. */
  public Host(Machine<I, E> machine, Scheduler scheduler, Consumer<E> performer) {
    this.machine = machine;
    this.scheduler = scheduler;
    this.performer = performer;
  }

  /** Queues an input. Thread-safe. */
  public void send(I input) {
    scheduler.execute(() -> handle(input));
  }

  /**
   * Handles an input now. Call it on the scheduler only. If an effect calls it, the new effects
   * follow those that are still pending.
   */
  public void handle(I input) {
    try {
      perform(machine.handle(input, scheduler.nowNanos()));
    } finally {
      setTimer();
    }
  }

  private void tick() {
    timer = null;
    timerNanos = Machine.NEVER;
    try {
      perform(machine.tick(scheduler.nowNanos()));
    } finally {
      setTimer();
    }
  }

  private void perform(List<E> more) {
    effects.addAll(more);
    if (isPerforming) {
      return;
    }
    isPerforming = true;
    try {
      while (!effects.isEmpty()) {
        performer.accept(effects.remove());
      }
    } finally {
      isPerforming = false;
      if (!effects.isEmpty()) {
        scheduler.execute(() -> perform(List.of()));
      }
    }
  }

  private void setTimer() {
    long wakeNanos = machine.wakeNanos();
    if (wakeNanos == timerNanos) {
      return;
    }
    long now = scheduler.nowNanos();
    if (timer != null) {
      // Keep an expired timer too: a stream of inputs could otherwise delay the tick forever.
      if (timerNanos <= now || (timerNanos < wakeNanos && wakeNanos < timerNanos + EARLY_NANOS)) {
        return;
      }
      var unused = timer.cancel();
    }
    timerNanos = wakeNanos;
    timer =
        wakeNanos == Machine.NEVER
            ? null
            : scheduler.after(Duration.ofNanos(Math.max(wakeNanos, now) - now), this::tick);
  }
}
