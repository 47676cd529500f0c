package io.roster.demo.chat;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import java.util.List;

/**
 * A worker that stores posts. The sender numbers its posts, so that a retry is applied only once.
 */
public final class ChatRoom implements GenServer<ChatLog, ChatRoom.Message> {

  public sealed interface Message {}

  public record Post(long sequence, String user, String text, ReplyTo<PostOutcome> replyTo)
      implements Message {}

  public record Summarize(ReplyTo<RoomSummary> replyTo) implements Message {}

  /** Reads up to {@code max} entries, starting at sequence number {@code first}. */
  public record Read(long first, int max, ReplyTo<RoomPage> replyTo) implements Message {}

  public record RoomSummary(long posts, ChatDigest digest, String node, long moves) {}

  public record RoomPage(List<ChatEntry> entries) {}

  private String node = "";

  @Override
  public Init<ChatLog> init(ProcessContext self) {
    node = self.pid().nodeName().value();
    return Init.ok(ChatLog.empty());
  }

  @Override
  public Next<ChatLog> handle(Message message, ChatLog log) {
    var _ =
        switch (message) {
          case Post(long sequence, String user, String text, ReplyTo<PostOutcome> replyTo) ->
              replyTo.reply(log.post(new ChatEntry(sequence, user, text)));
          case Summarize(ReplyTo<RoomSummary> replyTo) ->
              replyTo.reply(new RoomSummary(log.count(), log.digest(), node, log.moves()));
          case Read(long first, int max, ReplyTo<RoomPage> replyTo) ->
              replyTo.reply(new RoomPage(log.read(first, max)));
        };
    return Next.proceed(log);
  }
}
