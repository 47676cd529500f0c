package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.Pid;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Tracing;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.host.process.NodeWorkerContext;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.worker.JobContext;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Runs one attempt of a job in a process of its own. Thread-safe. */
final class JobAttempt implements JobContext {

  /** How an attempt has ended. */
  sealed interface Outcome {
    record Returned(Packed result) implements Outcome {}

    record Threw(Throwable thrown) implements Outcome {}
  }

  private final ProcessSystem system;
  private final NodeWorkerContext.Services services;
  private final JobCode<?, ?> code;
  private final String key;
  private final JobMessage.Attempt attempt;

  /** Set by the code when it begins, or by an exit before that. The winner reports the outcome. */
  private final AtomicBoolean isClaimed = new AtomicBoolean();

  private volatile boolean isTimedOut;

  JobAttempt(
      ProcessSystem system,
      NodeWorkerContext.Services services,
      JobCode<?, ?> code,
      String key,
      JobMessage.Attempt attempt) {
    this.system = system;
    this.services = services;
    this.code = code;
    this.key = key;
    this.attempt = attempt;
  }

  /**
   * {@code done} runs once, when the user's code is over, even if its process was killed before.
   */
  void start(Consumer<Outcome> done) {
    Pid pid =
        system.spawn(
            self -> {
              if (!isClaimed.getAndSet(true)) {
                Outcome outcome = run(self);
                ThreadContext.runOutsideProcess(() -> done.accept(outcome));
              }
            });
    Timers.Scheduled limit =
        system.timers().after(code.type().policy().timeout(), () -> timeOut(pid));
    system.whenExited(
        pid,
        reason -> {
          var _ = limit.cancel();
          if (!isClaimed.getAndSet(true)) {
            done.accept(failure(new IllegalStateException("its process has exited: " + reason)));
          }
        });
  }

  private void timeOut(Pid pid) {
    isTimedOut = true;
    system.exit(pid, ExitReason.killed());
  }

  private Outcome run(ProcessContext self) {
    try (Tracing.Span span =
        system.tracing().handling(code.type().name(), attempt.job().traceparent())) {
      try {
        self.setLabel(name());
        return new Outcome.Returned(code.run(attempt.job(), this).withTrace(span.traceparent()));
      } catch (Throwable thrown) {
        span.fail(thrown.toString());
        throw thrown;
      }
    } catch (Throwable thrown) {
      return failure(thrown);
    }
  }

  private Outcome failure(Throwable thrown) {
    Duration timeout = code.type().policy().timeout();
    return new Outcome.Threw(
        isTimedOut
            ? new TimeoutException("no result within " + timeout).initCause(thrown)
            : thrown);
  }

  private String name() {
    return code.type().name() + "/" + key;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public int attempt() {
    return attempt.number();
  }

  @Override
  public <T> T provided(Class<T> type) {
    return services.find(type, name());
  }
}
