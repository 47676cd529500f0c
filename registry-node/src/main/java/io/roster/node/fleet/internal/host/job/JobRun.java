package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.host.job.JobAttempt.Outcome;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.JobMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One attempt, from the write of its start to the write of its outcome. Confined to the part. */
final class JobRun {

  private enum Stage {
    TAKING,
    RUNNING,
    /** Its owner is deleted, and its code is interrupted. */
    CANCELLED,
    /** It has failed at its timeout, and its code has not ended. */
    OVERDUE,
    ENDED
  }

  private static final Logger LOG = Loggers.of(JobRun.class);

  /** A full store refuses a failure. The job then stays ready, and may yet succeed. */
  private static final int TRIES_MAX = 30;

  final String key;
  final boolean isAlone;

  private final JobCode<?, ?> code;
  private final JobCalls calls;
  private final JobMeters meters;
  private final JobQueue queue;
  private final JobPorts ports;
  private final NodeId self;

  private Stage stage = Stage.TAKING;
  private int number;
  private long startNanos;
  private @Nullable Pid process;
  private Timers.Scheduled limit = () -> false;

  JobRun(
      JobQueue queue,
      JobCode<?, ?> code,
      JobCalls calls,
      JobMeters meters,
      String key,
      boolean isAlone) {
    this.key = key;
    this.isAlone = isAlone;
    this.code = code;
    this.calls = calls;
    this.meters = meters;
    this.queue = queue;
    ports = calls.ports();
    self = ports.system().node();
  }

  boolean isRunning() {
    return stage == Stage.RUNNING;
  }

  /** Otherwise only its outcome remains to be stored, or it is counted as overdue. */
  boolean needsPlace() {
    return stage != Stage.ENDED && stage != Stage.OVERDUE;
  }

  void take() {
    // Jobs that have filled the store must be able to run.
    Optional<NodeId> runner = Optional.of(self).filter(_ -> !ports.isFull().getAsBoolean());
    calls.<Optional<JobMessage.Attempt>>call(
        key,
        reply -> new JobMessage.Take(reply, runner, isAlone),
        result -> {
          switch (result) {
            case CallResult.Replied<Optional<JobMessage.Attempt>>(var taken) ->
                taken.ifPresentOrElse(this::onTaken, () -> queue.onReported(this));
            case CallResult.Failed<?>(CallFailure.NotSent _) -> queue.onReported(this);
            case CallResult.Failed<?> _ -> release(); // the start may be stored
          }
        });
  }

  private void onTaken(JobMessage.Attempt attempt) {
    long life = code.lifeOf(attempt.job());
    if (attempt.mustWait()) {
      queue.onSuspect(key);
      queue.onReported(this);
    } else if (life == 0) {
      start(attempt);
    } else {
      calls.probe(attempt.job().owner(), life, owner -> onProbed(attempt, owner));
    }
  }

  private void onProbed(JobMessage.Attempt attempt, JobCalls.Owner owner) {
    switch (owner) {
      case ALIVE -> start(attempt);
      case DELETED -> report(TRIES_MAX, JobMessage.Cancel::new);
      case UNKNOWN -> {
        warn("waits until worker %s replies".formatted(attempt.job().owner().worker()), null);
        queue.onSilent(attempt.job().owner(), code.lifeOf(attempt.job()));
        release();
      }
    }
  }

  private void start(JobMessage.Attempt attempt) {
    if (stage == Stage.CANCELLED || queue.isLeaving() || !ports.canStore().getAsBoolean()) {
      release();
      return;
    }
    number = attempt.number();
    startNanos = ports.system().ticker().nowNanos();
    try {
      ThreadContext.runOutsideProcess(() -> spawn(attempt));
      stage = Stage.RUNNING;
    } catch (RuntimeException e) {
      warn("cannot start, and stays ready: " + e, e);
      release();
    }
  }

  private void spawn(JobMessage.Attempt attempt) {
    process =
        new JobAttempt(ports.system(), ports.services(), code, key, attempt)
            .start(outcome -> ports.loop().execute(() -> onEnded(outcome)));
    Duration timeout = code.type().policy().timeout();
    limit = ports.system().timers().after(timeout, () -> ports.loop().execute(this::onTimeout));
  }

  /** Otherwise an attempt that outlasts the drain would count as a crash. */
  void onLeaving() {
    if (stage == Stage.RUNNING || stage == Stage.ENDED) {
      calls.report(key, TRIES_MAX, reply -> new JobMessage.Leaving(self, reply), _ -> {});
    }
  }

  void cancel() {
    if (stage == Stage.TAKING || stage == Stage.RUNNING) {
      stage = Stage.CANCELLED;
      kill();
    }
  }

  private void kill() {
    Pid pid = process;
    if (pid != null) {
      ThreadContext.runOutsideProcess(() -> ports.system().exit(pid, ExitReason.killed()));
    }
  }

  private void onTimeout() {
    if (stage == Stage.ENDED) {
      return;
    }
    stage = Stage.OVERDUE;
    queue.onOverdue(true);
    meters.timedOut.increment();
    fail(JobFailure.of(new TimeoutException("no result within " + code.type().policy().timeout())));
    kill();
  }

  private void onEnded(Outcome outcome) {
    var _ = limit.cancel();
    Stage before = stage;
    stage = Stage.ENDED;
    if (!(outcome instanceof Outcome.Unreadable)) {
      meters.duration.record(ports.system().ticker().nowNanos() - startNanos, TimeUnit.NANOSECONDS);
    }
    if (before == Stage.OVERDUE) {
      queue.onOverdue(false);
      // The job may still wait for a retry, which would repeat what this attempt has done.
      endOf(outcome).ifPresent(it -> calls.report(key, TRIES_MAX, it, _ -> {}));
      return;
    }
    switch (outcome) {
      case Outcome.Returned _, Outcome.ResultLost _ -> {
        meters.returned.increment();
        report(Integer.MAX_VALUE, endOf(outcome).orElseThrow());
      }
      // The cause may be that this node stops.
      case Outcome.Threw _ when before == Stage.CANCELLED || queue.isLeaving() -> release();
      case Outcome.Threw(JobFailure failure) -> {
        meters.threw.increment();
        fail(failure);
      }
      case Outcome.Unreadable(JobFailure cause) -> {
        warn("waits for code that can read its input: " + cause.reason(), null);
        queue.onUnreadable(key);
        report(TRIES_MAX, reply -> new JobMessage.Unreadable(self, reply));
      }
    }
  }

  /** The message that ends the job, if its code has returned. */
  private Optional<Function<ReplyTo<Boolean>, JobMessage>> endOf(Outcome outcome) {
    if (outcome instanceof Outcome.Returned(Packed result)) {
      return Optional.of(reply -> new JobMessage.Succeeded(result, reply));
    }
    if (outcome instanceof Outcome.ResultLost(JobFailure cause)) {
      String reason =
          DeadLetter.storable("the job ran, but its result cannot be stored: " + cause.reason());
      ports.services().warnings().warnOnce(code.type().name(), "result", () -> reason);
      return Optional.of(reply -> new JobMessage.ResultLost(reason, reply));
    }
    return Optional.empty();
  }

  private void fail(JobFailure failure) {
    String reason = failure.reason();
    warn("attempt %d failed: %s".formatted(number, reason), failure.forLog());
    calls.report(
        key,
        TRIES_MAX,
        reply -> new JobMessage.Failed(number, reason, reply),
        isStored -> {
          if (isStored) {
            queue.onReported(this);
          } else {
            release();
          }
        });
  }

  private void release() {
    report(TRIES_MAX, reply -> new JobMessage.Released(self, reply));
  }

  private void report(int triesMax, Function<ReplyTo<Boolean>, JobMessage> message) {
    calls.report(key, triesMax, message, _ -> queue.onReported(this));
  }

  private void warn(String what, @Nullable Throwable thrown) {
    String text = calls.keepers().nameOf(key) + ": " + what;
    ports.log().warn(LOG, code.type().name(), text, thrown);
  }
}
