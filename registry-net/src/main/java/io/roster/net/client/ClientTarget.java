package io.roster.net.client;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.ClientMessage.Recipient;

/** The process that a client addresses. A name is resolved for each message. */
public record ClientTarget(Recipient recipient) {
  /** The owner of a global name, such as a worker. */
  public static ClientTarget global(String name) {
    return new ClientTarget(new Recipient.Global(new ProcessName(name)));
  }

  /** The owner of a local name on {@code node}. */
  public static ClientTarget onNode(String name, NodeName node) {
    return new ClientTarget(new Recipient.At(new Named(new ProcessName(name), node)));
  }

  public static ClientTarget at(Pid pid) {
    return new ClientTarget(new Recipient.At(pid));
  }
}
