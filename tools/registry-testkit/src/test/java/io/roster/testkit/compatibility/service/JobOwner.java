package io.roster.testkit.compatibility.service;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.JobType;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.util.concurrent.Callable;

/** Starts the job whose type has the name of its id, and keeps the result. */
public record JobOwner(WorkerContext worker) implements Worker<String, JobOwner.Message> {

  static final WorkerType<String, Message, String> TYPE =
      WorkerType.perId("owner", JobOwner.class, JobOwner::new);
  static final WorkerType<String, Message, String> LATE =
      WorkerType.perId("late", JobOwner.class, JobOwner::new).withRole("read");

  public record Input(long cents, long number) {}

  public sealed interface Message {}

  public record Start() implements Message {}

  /** Starts the {@link #LATE} worker with the same id by a reliable send. */
  public record Forward() implements Message {}

  public record Done(String result) implements Message {}

  public record Get(ReplyTo<String> reply) implements Message {}

  static <I> JobType<I, Done> job(String name, Class<I> input, Callable<?> work) {
    return JobType.of(
        name,
        input,
        Done.class,
        (job, _) -> {
          var _ = work.call();
          return new Done("attempt " + job.attempt() + " of " + job.key());
        },
        (_, reason) -> new Done(reason));
  }

  @Override
  public String initialState() {
    return "";
  }

  @Override
  public Next<String> handle(Message message, String result) {
    switch (message) {
      case Start() -> worker.startJob(JobNode.typeOf(worker.id()), new Input(1, 2));
      case Forward() -> worker.send(LATE, worker.id(), new Start());
      case Get(var reply) -> reply.reply(result);
      case Done(String next) -> {
        return Next.proceed(next);
      }
    }
    return Next.proceed(result);
  }
}
