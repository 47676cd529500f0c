package io.roster.bench.store;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;

/** An account with about 200 bytes of state, which counts its transfers and its credits. */
record PayingCounter(WorkerContext context)
    implements Worker<PayingCounter.Counts, PayingCounter.Message> {
  static final WorkerType<Counts, Message, String> TYPE =
      WorkerType.perId("account", PayingCounter.class, PayingCounter::new).withExactlyOnce();

  record Counts(long transfers, long credits, String rest) {}

  sealed interface Message {}

  record Transfer(String payee, ReplyTo<Long> replyTo) implements Message {}

  record Credit() implements Message {}

  record Read(ReplyTo<Counts> replyTo) implements Message {}

  @Override
  public Counts initialState() {
    return new Counts(0, 0, "x".repeat(190));
  }

  @Override
  public Next<Counts> handle(Message message, Counts counts) {
    return Next.proceed(
        switch (message) {
          case Transfer(String payee, var replyTo) -> {
            context.send(TYPE, payee, new Credit());
            replyTo.reply(counts.transfers + 1);
            yield new Counts(counts.transfers + 1, counts.credits, counts.rest);
          }
          case Credit() -> new Counts(counts.transfers, counts.credits + 1, counts.rest);
          case Read(var replyTo) -> {
            replyTo.reply(counts);
            yield counts;
          }
        });
  }
}
