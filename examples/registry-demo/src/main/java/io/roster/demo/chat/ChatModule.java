package io.roster.demo.chat;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.worker.ModuleContext;

/**
 * Installs the rooms on every node that has the demo on its class path, and the moderator on the
 * nodes of a demo.
 */
public final class ChatModule implements NodeModule {

  private final boolean isInDemo = System.getProperty(Moderator.MAY_BEGIN) != null;

  @Override
  public void install(ModuleContext context) {
    // An application in a drill may have a type "room" of its own.
    if (!Boolean.getBoolean(NodeProbe.PROPERTY)) {
      context.worker(ChatRoom.TYPE);
    }
    if (isInDemo) {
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
