package io.roster.bench;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;

/** A minimal server: counts casts and replies with the count. */
public final class BenchServer implements GenServer<Long, BenchServer.Message> {

  public sealed interface Message {}

  public record Add(long amount) implements Message {}

  /** Adds one and carries a payload. */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  public record Load(byte[] bytes) implements Message {}

  public record Get(ReplyTo<Long> replyTo) implements Message {}

  @Override
  public Init<Long> init(ProcessContext self) {
    return Init.ok(0L);
  }

  @Override
  public Next<Long> handle(Message message, Long count) {
    return switch (message) {
      case Add(long amount) -> Next.proceed(count + amount);
      case Load _ -> Next.proceed(count + 1);
      case Get(ReplyTo<Long> replyTo) -> {
        var _ = replyTo.reply(count);
        yield Next.proceed(count);
      }
    };
  }
}
