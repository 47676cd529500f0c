package io.roster.bench;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.WorkerType;

/** A worker with about 200 bytes of state, which every call changes. */
public final class StoredCounter
    implements GenServer<StoredCounter.Total, StoredCounter.Increment> {

  public static final String TYPE = "bench-counter";

  private static final String REST = "x".repeat(190);

  public record Total(long count, String rest) {}

  public record Increment(ReplyTo<Long> replyTo) {}

  public static void register(ModuleContext context) {
    context.worker(
        WorkerType.of(TYPE, StoredCounter.class, String.class, (_, _) -> new StoredCounter()));
  }

  @Override
  public Init<Total> init(ProcessContext self) {
    return Init.ok(new Total(0, REST));
  }

  @Override
  public Next<Total> handle(Increment message, Total total) {
    var next = new Total(total.count + 1, total.rest);
    message.replyTo.reply(next.count);
    return Next.proceed(next);
  }
}
