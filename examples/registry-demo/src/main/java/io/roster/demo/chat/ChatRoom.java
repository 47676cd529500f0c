package io.roster.demo.chat;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;

/** One worker for each room, started by its first post. */
public final class ChatRoom implements Worker<ChatLog, ChatRoom.Message> {

  public static final WorkerType<ChatLog, Message, String> TYPE =
      WorkerType.perId("room", ChatRoom.class, worker -> new ChatRoom(worker.node().value()))
          .withMerge(ChatLog::merge);

  public sealed interface Message {}

  /**
   * A sender numbers its posts from one, so that a retry is stored only once. It also numbers its
   * attempts.
   */
  public record Post(
      String sender, long number, long attempt, String line, ReplyTo<Receipt> replyTo)
      implements Message {}

  public record Read(ReplyTo<ChatLog> replyTo) implements Message {}

  /** The room runs on {@code node} and has the sender's posts up to number {@code stored}. */
  public record Receipt(long stored, String node) {}

  private final String node;

  private ChatRoom(String node) {
    this.node = node;
  }

  @Override
  public ChatLog initialState() {
    return ChatLog.EMPTY;
  }

  @Override
  public Next<ChatLog> handle(Message message, ChatLog log) {
    return switch (message) {
      case Post(
              String sender,
              long number,
              long attempt,
              String line,
              ReplyTo<Receipt> replyTo) -> {
        var next = log.attempted(sender, attempt).with(sender, number, line);
        replyTo.reply(new Receipt(next.of(sender).posts(), node));
        yield Next.proceed(next);
      }
      case Read(ReplyTo<ChatLog> replyTo) -> {
        replyTo.reply(log);
        yield Next.proceed(log);
      }
    };
  }
}
