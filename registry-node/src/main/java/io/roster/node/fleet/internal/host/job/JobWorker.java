package io.roster.node.fleet.internal.host.job;

import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.host.process.NodeWorkerContext;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.node.fleet.internal.mail.StoredJob;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Keeps one job, from the reliable send that begins it to the one with its result. Its id is the
 * job's key. As a worker, a job is placed, stored, exported and shown like any other.
 *
 * <p>It does not run the job, so it is passivated while the job waits, and never delays a move.
 */
record JobWorker(NodeWorkerContext worker, JobCode<?, ?> code, Consumer<String> onReady)
    implements Worker<JobWorker.State, JobMessage> {

  /** The tag of a job that runs, or waits for room to run. */
  static final String READY = "ready";

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  /** About what the state and the tag of a job take besides its input. */
  private static final int FREED_BYTES = 500;

  /** A stored format: append only. */
  enum Phase {
    /** There is no job. This is never stored. */
    NONE,
    READY,
    DELAYED
  }

  /** A stored format: append only. */
  record State(Phase phase, int failures, String lastFailure, Optional<StoredJob> job) {}

  /** {@code onReady} gets the key of a job that may run, and must not block. */
  static WorkerType<State, JobMessage, String> typeOf(
      JobCode<?, ?> code, Consumer<String> onReady) {
    var type =
        WorkerType.perId(
                code.type().name(),
                JobWorker.class,
                it -> new JobWorker((NodeWorkerContext) it, code, onReady))
            .withStoreOnChange()
            .withIdleTimeout(IDLE_TIMEOUT)
            .withTags(state -> state.phase == Phase.READY ? List.of(READY) : List.of())
            .withMerge((one, other) -> one.phase == Phase.NONE ? other : one);
    return code.type().policy().role().map(type::withRole).orElse(type);
  }

  @Override
  public State initialState() {
    return new State(Phase.NONE, 0, "", Optional.empty());
  }

  @Override
  public Next<State> handle(JobMessage message, State state) throws CodecException {
    State next =
        switch (message) {
          case JobMessage.Begin(StoredJob job)
              when state.phase == Phase.NONE && isStoredMessage() ->
              ready(0, "", job);
          case JobMessage.Take(var reply) -> {
            reply.reply(
                state
                    .job
                    .filter(_ -> state.phase == Phase.READY)
                    .map(job -> new JobMessage.Attempt(job, state.failures + 1)));
            yield state;
          }
          case JobMessage.Succeeded(Packed result, var reply) -> {
            reply.reply(true);
            state.job.ifPresent(job -> sendResult(job, result));
            yield initialState();
          }
          case JobMessage.Failed(int attempt, String reason, var reply) -> {
            reply.reply(true);
            boolean isNews = state.phase == Phase.READY && attempt == state.failures + 1;
            yield isNews ? failed(attempt, reason, state.job.orElseThrow()) : state;
          }
          case JobMessage.Retry() when state.phase == Phase.DELAYED ->
              ready(state.failures, state.lastFailure, state.job.orElseThrow());
          case JobMessage.GiveUp(StoredJob job, String reason) when isStoredMessage() -> {
            send(job.owner(), code.onFailure(job, reason).withTrace(job.traceparent()));
            yield state;
          }
          case JobMessage.Begin _, JobMessage.GiveUp _, JobMessage.Retry _ -> state;
        };
    return next.phase == Phase.NONE ? Next.stop(ExitReason.normal(), next) : Next.proceed(next);
  }

  /** A client can send any registered message, but must not run a job's code with its own input. */
  private boolean isStoredMessage() {
    return worker.messageId().isPresent()
        && !(worker.loop().handlers().current() instanceof Signal.Message message
            && message.body() instanceof OnceCall);
  }

  private State ready(int failures, String lastFailure, StoredJob job) {
    onReady.accept(worker.id());
    return new State(Phase.READY, failures, lastFailure, Optional.of(job));
  }

  private State failed(int failures, String reason, StoredJob job) throws CodecException {
    Traits.Retries retries = code.type().policy().retries();
    if (failures >= retries.attemptsMax()) {
      // A message of its own, which becomes a dead letter if the user's function throws.
      send(
          new Addressee(worker.name().value(), ""),
          code.types().codec().pack(new JobMessage.GiveUp(job, reason)));
      return initialState();
    }
    long delay = retries.delayMillis(failures);
    long jitter = ThreadLocalRandom.current().nextLong(delay / 2 + 1);
    worker.schedule("retry", Duration.ofMillis(delay - jitter), new JobMessage.Retry());
    return new State(Phase.DELAYED, failures, reason, Optional.of(job));
  }

  /** Jobs that have filled the memory store must be able to end, but not to overfill it. */
  private void sendResult(StoredJob job, Packed result) {
    if (result.bytes() <= job.input().length + FREED_BYTES) {
      worker.loop().handlers().mailbox().enqueueInPlace(job.owner(), result);
    } else {
      send(job.owner(), result);
    }
  }

  private void send(Addressee to, Packed message) {
    worker.loop().handlers().mailbox().enqueue(to, message);
  }
}
