package io.roster.core.internal.process;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Pid;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@link PendingStart} that the starting process completes. */
public final class StartPromise<H> implements PendingStart<H> {

  /*
   * An init can swallow the interrupt of a kill and return normally. So a success is accepted only
   * while the process is alive and within its timeout. Otherwise the exit of the process completes
   * the start. The timeout marks the start as overdue before it kills, so it never kills a process
   * that has started.
   */

  private final ProcessRuntime system;
  private final AtomicReference<State<H>> state =
      new AtomicReference<>(new Open<>(null, null, false));
  private volatile Duration timeout = StartOptions.UNLIMITED;
  private volatile @Nullable Scheduled expiry;
  private volatile @Nullable Pid pid;

  private sealed interface State<H> {}

  /** A stack of listeners, newest first. */
  private record Open<H>(
      @Nullable Consumer<StartResult<H>> listener, @Nullable Open<H> previous, boolean overdue)
      implements State<H> {}

  private record Done<H>(StartResult<H> outcome) implements State<H> {}

  public StartPromise(ProcessSystem system) {
    this.system = ProcessRuntime.of(system);
  }

  /** A start that failed before a process existed. Its pid is {@code starter}. */
  public static StartPromise<?> failed(ProcessSystem system, Pid starter, Throwable thrown) {
    var pending = new StartPromise<Object>(system);
    pending.pid = starter;
    ExitReason reason =
        thrown instanceof ProcessExit exit
            ? exit.reason()
            : new ExitReason.Crashed(String.valueOf(thrown));
    pending.complete(new StartResult.Failed<>(reason));
    return pending;
  }

  /** Sets the pid and starts the timeout for {@code init}. */
  public StartPromise<H> of(Pid pid, StartOptions options) {
    this.pid = pid;
    this.timeout = options.initTimeout();
    if (!timeout.equals(StartOptions.UNLIMITED) && outcome().isEmpty()) {
      Scheduled timer = system.timers().after(timeout, this::expire);
      expiry = timer;
      if (outcome().isPresent()) {
        timer.cancel();
      }
    }
    return this;
  }

  private void expire() {
    while (state.get() instanceof Open<H> open) {
      if (state.compareAndSet(open, new Open<>(open.listener, open.previous, true))) {
        system.exit(pid(), ExitReason.killed());
        return;
      }
    }
  }

  @Override
  public Pid pid() {
    return requireNonNull(pid);
  }

  /**
   * Completes the start and returns whether the result was accepted. The first result wins. A
   * success is rejected if the process is dead or overdue, so its exit must also call this method.
   */
  public boolean complete(StartResult<H> outcome) {
    while (state.get() instanceof Open<H> open) {
      if (outcome instanceof StartResult.Started<H>(Pid started, H handle)) {
        ProcessCell cell = system.find(started).orElse(null);
        if (open.overdue || cell == null) {
          return false;
        }
        cell.runner().started();
      }
      if (tryComplete(open, open.overdue ? new StartResult.TimedOut<>(timeout) : outcome)) {
        return true;
      }
    }
    return false;
  }

  private boolean tryComplete(Open<H> open, StartResult<H> outcome) {
    if (!state.compareAndSet(open, new Done<>(outcome))) {
      return false;
    }
    Scheduled timer = expiry;
    if (timer != null) {
      timer.cancel();
    }
    notifyListeners(open, outcome);
    return true;
  }

  private void notifyListeners(Open<H> open, StartResult<H> outcome) {
    if (open.previous != null) {
      notifyListeners(open.previous, outcome);
    }
    if (open.listener != null) {
      call(open.listener, outcome);
    }
  }

  private void call(Consumer<StartResult<H>> listener, StartResult<H> outcome) {
    system.guarded("start listener", () -> listener.accept(outcome));
  }

  @Override
  public Optional<StartResult<H>> outcome() {
    return state.get() instanceof Done<H>(StartResult<H> outcome)
        ? Optional.of(outcome)
        : Optional.empty();
  }

  @Override
  public void whenDone(Consumer<StartResult<H>> action) {
    while (true) {
      switch (state.get()) {
        case Done<H>(StartResult<H> outcome) -> {
          call(action, outcome);
          return;
        }
        case Open<H> open -> {
          Open<H> previous = open.listener == null ? null : open;
          if (state.compareAndSet(open, new Open<>(action, previous, open.overdue))) {
            return;
          }
        }
      }
    }
  }

  @Override
  public <T> StartPromise<T> map(Function<H, T> mapper) {
    var mapped = new StartPromise<T>(system);
    mapped.pid = pid();
    whenDone(outcome -> mapped.follow(mapResult(outcome, mapper)));
    return mapped;
  }

  private static <H, T> StartResult<T> mapResult(StartResult<H> outcome, Function<H, T> mapper) {
    return switch (outcome) {
      case StartResult.Started<H>(Pid started, H handle) ->
          new StartResult.Started<>(started, mapper.apply(handle));
      case StartResult.Ignored<H>() -> new StartResult.Ignored<>();
      case StartResult.AlreadyStarted<H>(Pid owner) -> new StartResult.AlreadyStarted<>(owner);
      case StartResult.Failed<H>(ExitReason reason) -> new StartResult.Failed<>(reason);
      case StartResult.TimedOut<H>(Duration waited) -> new StartResult.TimedOut<>(waited);
    };
  }

  /** Completes this start with the result of another, even if the process has exited since. */
  private void follow(StartResult<H> outcome) {
    while (state.get() instanceof Open<H> open && !tryComplete(open, outcome)) {
      // A listener was added concurrently: retry.
    }
  }

  @Override
  public StartResult<H> await() {
    return awaitUntil(Deadlines.NEVER).orElseThrow();
  }

  @Override
  public Optional<StartResult<H>> await(Duration timeout) {
    return awaitUntil(Deadlines.after(Deadlines.saturatedNanos(timeout)));
  }

  private Optional<StartResult<H>> awaitUntil(long end) {
    if (outcome().isEmpty()) {
      Thread waiting = Thread.currentThread();
      whenDone(result -> LockSupport.unpark(waiting));
    }
    while (true) {
      if (state.get() instanceof Done<H>(StartResult<H> outcome)) {
        return Optional.of(outcome);
      }
      if (Deadlines.hasPassed(end)) {
        return Optional.empty();
      }
      if (Thread.interrupted()) {
        throw system.interrupted("waiting for " + pid() + " to start");
      }
      ProcessCell.park(system.threadOwner(), this, end);
    }
  }
}
