package io.roster.bench;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;

/** A worker with about 200 bytes of state, which every call changes. */
public final class StoredCounter
    implements GenServer<StoredCounter.Total, StoredCounter.Increment> {

  private static final String REST = "x".repeat(190);

  public record Total(long count, String rest) {}

  public record Increment(ReplyTo<Long> replyTo) {}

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
