package io.roster.node;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;

/** A user module with a counter worker. */
final class CounterModule implements RosterModule {

  static final String WORKER = "counter";

  sealed interface Message {}

  record Add(long amount, ReplyTo<Long> replyTo) implements Message {}

  record Get(ReplyTo<Long> replyTo) implements Message {}

  record Count(long value) {}

  record Counter(long begin) implements GenServer<Count, Message> {

    @Override
    public Init<Count> init(ProcessContext self) {
      return Init.ok(new Count(begin));
    }

    @Override
    public Next<Count> handle(Message message, Count count) {
      return switch (message) {
        case Add(long amount, ReplyTo<Long> replyTo) -> {
          replyTo.reply(count.value() + amount);
          yield Next.proceed(new Count(count.value() + amount));
        }
        case Get(ReplyTo<Long> replyTo) -> {
          replyTo.reply(count.value());
          yield Next.proceed(count);
        }
      };
    }
  }

  @Override
  public String name() {
    return "counters";
  }

  @Override
  public void install(ModuleContext context) {
    context.worker(
        WorkerType.of(
            WORKER, Counter.class, Count.class, (_, begin) -> new Counter(begin.value())));
  }
}
