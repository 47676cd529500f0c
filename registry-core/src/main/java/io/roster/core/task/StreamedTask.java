package io.roster.core.task;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A task of a stream. It is killed on timeout or when its reader exits. Thread-safe. */
final class StreamedTask<I> implements ExitHook {

  /*
   * The request completes once. The task publishes its timer and pid and then checks the request;
   * the completing thread completes it and then reads them. So at least one of them cleans up.
   */

  private final ProcessSystem system;
  private final I input;
  private final Duration timeout;
  private final Request request;

  /** Written only by the task's process, like the timer. */
  private volatile @Nullable Pid pid;

  private volatile @Nullable Scheduled timer;

  StreamedTask(ProcessSystem system, I input, Duration timeout) {
    this.system = system;
    this.input = input;
    this.timeout = timeout;
    request = Request.of(system);
  }

  I input() {
    return input;
  }

  Request request() {
    return request;
  }

  /** Sets the completion callback. Call it before the task starts. */
  void whenEnded(Consumer<StreamedTask<I>> listener) {
    request.whenDone(
        outcome -> {
          cleanUp(outcome);
          listener.accept(this);
        });
  }

  private void cleanUp(Request.Outcome outcome) {
    cancelTimerAndHook();
    Pid process = pid;
    if (process != null && isAbandoned(outcome)) {
      request.stopTask(process, ExitReason.killed());
    }
  }

  private static boolean isAbandoned(Request.Outcome outcome) {
    return switch (outcome) {
      case Request.Outcome.TimedOut timedOut -> true;
      case Request.Outcome.Cancelled cancelled -> true;
      case Request.Outcome.Replied replied -> false;
      case Request.Outcome.ServerEnded ended -> false;
      case Request.Outcome.Refused refused -> false;
      case Request.Outcome.NotSent notSent -> false;
    };
  }

  /** Starts the timeout, or exits if the task is already cancelled. Runs in the task's process. */
  void begin() {
    var self = system.current().orElseThrow();
    timer = system.timers().after(timeout, () -> request.timeOut(timeout));
    Pid reader = request.from();
    boolean isReadByProcess = reader.serial() != 0;
    if (isReadByProcess && !system.onExit(reader, this)) {
      request.cancel();
    }
    pid = self.pid();
    if (request.isDone()) {
      cancelTimerAndHook();
      self.exit(ExitReason.normal());
    }
  }

  private void cancelTimerAndHook() {
    Scheduled running = timer;
    if (running != null) {
      running.cancel();
    }
    system.removeOnExit(request.from(), this);
  }

  @Override
  public void onExit(Pid reader, ExitReason reason) {
    request.cancel();
  }
}
