package io.roster.demo.chat;

import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;

/** Installs the rooms on every node that has the demo on its class path. */
public final class ChatModule implements RosterModule {
  @Override
  public void install(ModuleContext context) {
    context.worker(ChatRoom.TYPE);
  }
}
