package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.Tracing;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.host.process.NodeWorkerContext;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.worker.JobContext;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Runs the code of one attempt in a process, apart from the threads of workers. Thread-safe. */
final class JobAttempt implements JobContext {

  /** How the code has ended. */
  sealed interface Outcome {
    record Returned(Packed result) implements Outcome {}

    /** It has returned something that cannot be stored. */
    record ResultLost(JobFailure cause) implements Outcome {}

    record Threw(JobFailure failure) implements Outcome {}

    /** It has not begun, because its input does not fit. */
    record Unreadable(JobFailure cause) implements Outcome {}
  }

  private final ProcessRuntime system;
  private final NodeWorkerContext.Services services;
  private final JobCode<?, ?> code;
  private final String key;
  private final JobMessage.Attempt attempt;

  /** Set by the code when it begins, or by an exit before that. The winner reports the outcome. */
  private final AtomicBoolean isClaimed = new AtomicBoolean();

  JobAttempt(
      ProcessRuntime system,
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
  Pid start(Consumer<Outcome> done) {
    Pid pid =
        system.spawnApart(
            self -> {
              if (!isClaimed.getAndSet(true)) {
                Outcome outcome = runInSpan(self);
                ThreadContext.runOutsideProcess(() -> done.accept(outcome));
              }
            });
    system.whenExited(
        pid,
        reason -> {
          if (!isClaimed.getAndSet(true)) {
            var exited = new IllegalStateException("its process has exited: " + reason);
            done.accept(new Outcome.Threw(JobFailure.of(exited)));
          }
        });
    return pid;
  }

  private Outcome runInSpan(ProcessContext self) {
    try (Tracing.Span span =
        system.tracing().handling(code.type().name(), attempt.job().traceparent())) {
      self.setLabel(name());
      Outcome outcome = run(code, span.traceparent());
      switch (outcome) {
        case Outcome.Returned _ -> {}
        case Outcome.ResultLost(JobFailure cause) -> span.fail(cause.reason());
        case Outcome.Threw(JobFailure failure) -> span.fail(failure.reason());
        case Outcome.Unreadable(JobFailure cause) -> span.fail(cause.reason());
      }
      return outcome;
    } catch (Throwable thrown) {
      return new Outcome.Threw(JobFailure.of(thrown));
    }
  }

  private <I, M> Outcome run(JobCode<I, M> typed, String traceparent) {
    I input;
    try {
      input = typed.inputOf(attempt.job());
    } catch (CodecException | RuntimeException e) {
      return new Outcome.Unreadable(JobFailure.of(e));
    }
    M result;
    try {
      result = typed.type().body().run(this, input);
    } catch (Throwable thrown) {
      return new Outcome.Threw(JobFailure.of(thrown));
    }
    try {
      return new Outcome.Returned(typed.pack(result).withTrace(traceparent));
    } catch (Throwable thrown) {
      return new Outcome.ResultLost(JobFailure.of(thrown));
    }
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
