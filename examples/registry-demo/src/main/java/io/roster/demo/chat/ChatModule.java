package io.roster.demo.chat;

import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;

/** Installs the rooms on every node that has the demo on its class path. */
public final class ChatModule implements RosterModule {
  @Override
  public void install(ModuleContext context) {
    // An application in a drill may have a type "room" of its own.
    if (!Boolean.getBoolean(NodeProbe.PROPERTY)) {
      context.worker(ChatRoom.TYPE);
    }
  }
}
