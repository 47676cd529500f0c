package io.roster.testkit.drill.internal.stress;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Every process and worker of these drills. Its state counts its replies. */
public final class StressServer implements GenServer<Integer, StressServer.Message> {
  static final WorkerType<Integer, Message, String> WORKER =
      WorkerType.perId("drill.churned", StressServer.class, _ -> new StressServer())
          .withExactlyOnce(Duration.ofSeconds(10))
          .withIdleTimeout(Duration.ofSeconds(2))
          .withExpiry(Duration.ofSeconds(10));

  /** Building a text for each process would keep the processors from the bystander's process. */
  private static final Map<Integer, String> TEXTS = new ConcurrentHashMap<>();

  /** What the drills send. */
  public sealed interface Message {}

  /** Asks for a reply of this size. */
  public record Fetch(int bytes, ReplyTo<byte[]> reply) implements Message {}

  /** Takes a while, so that such messages pile up. */
  public record Take(String text, List<Small> records, ReplyTo<Boolean> reply) implements Message {}

  /** Needs far more heap than bytes on the wire. */
  public record Small(int value) {}

  /** Ends a process with a reason of this length. Zero ends it normally, and deletes a worker. */
  public record Stop(int chars) implements Message {}

  @Override
  public Init<Integer> init(ProcessContext self) {
    return Init.ok(0);
  }

  @Override
  public Next<Integer> handle(Message message, Integer replies) {
    switch (message) {
      case Fetch(int bytes, var reply) -> reply.reply(new byte[bytes]);
      case Take take -> {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100));
        take.reply().reply(true);
      }
      case Stop(int chars) -> {
        String text = TEXTS.computeIfAbsent(chars, "x"::repeat);
        return Next.stop(chars == 0 ? ExitReason.normal() : new ExitReason.Shutdown(text), replies);
      }
    }
    return Next.proceed(replies + 1);
  }

  static Message ping(ReplyTo<byte[]> reply) {
    return new Fetch(0, reply);
  }
}
