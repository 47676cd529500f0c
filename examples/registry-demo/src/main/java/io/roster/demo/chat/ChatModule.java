package io.roster.demo.chat;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;

/**
 * Installs the rooms and the moderator on the nodes of a demo. Other nodes may have it on their
 * class path, and need no store for it.
 */
public final class ChatModule implements NodeModule {

  private final boolean isInDemo = System.getProperty(Moderator.MAY_BEGIN) != null;

  @Override
  public void install(ModuleContext context) {
    if (isInDemo) {
      context.worker(ChatRoom.TYPE);
      Moderator.install(context);
    }
  }

  @Override
  public void start(RosterNode node) {
    if (isInDemo) {
      Thread.startVirtualThread(() -> Moderator.standBy(node));
    }
  }
}
