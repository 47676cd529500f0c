package io.roster.demo.chat;

import io.roster.core.process.StartOptions;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Map;

/** Registers the worker type of rooms and starts the node's lobby. */
public final class ChatModule implements NodeModule {
  static final String WORKER = "chat-room";

  /** The message types that nodes and clients register, by alias. */
  public static final Map<String, Class<?>> MESSAGES =
      Map.of(WORKER, ChatRoom.Message.class, "chat-lobby", Lobby.Message.class);

  @Override
  public String name() {
    return "chat";
  }

  @Override
  public void install(ModuleContext context) {
    MESSAGES.forEach(context::message);
    context.worker(
        WorkerType.of(WORKER, ChatRoom.class, String.class, (_, _) -> new ChatRoom())
            .withStoredForm(SavedRoom.class, SavedRoom::of, SavedRoom::log));
  }

  @Override
  public void start(RosterNode node) {
    var _ =
        node.system()
            .start(new Lobby(node.fleet(), node.membership()), StartOptions.named(Lobby.NAME));
  }

  record SavedRoom(List<ChatEntry> entries, long moves) {
    private static SavedRoom of(ChatLog log) {
      return new SavedRoom(log.entries(), log.moves());
    }

    /** Loading a room counts as a move. */
    private ChatLog log() {
      return ChatLog.of(entries, moves + 1);
    }
  }
}
