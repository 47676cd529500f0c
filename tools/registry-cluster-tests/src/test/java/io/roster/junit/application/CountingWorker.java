package io.roster.junit.application;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;

/** Counts its calls. */
final class CountingWorker implements Worker<Integer, CountingWorker.Count> {

  static final WorkerType<Integer, Count, String> TYPE =
      WorkerType.perId("counter", CountingWorker.class, _ -> new CountingWorker())
          .withMerge(Math::max);

  record Count(ReplyTo<Integer> reply) {}

  @Override
  public Integer initialState() {
    return 0;
  }

  @Override
  public Next<Integer> handle(Count message, Integer count) {
    message.reply.reply(count + 1);
    return Next.proceed(count + 1);
  }
}
