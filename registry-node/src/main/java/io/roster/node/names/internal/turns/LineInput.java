package io.roster.node.names.internal.turns;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NamesMessage;
import java.util.Set;

/** An input of {@link WaitingLines}. */
public sealed interface LineInput {

  /**
   * A waiter arrives on this node.
   *
   * @param id differs from that of every other waiter of this node
   * @param who describes a process or thread, or is the shown key of a lease
   * @param caller is equal in all waits of one process, thread or lease
   */
  record Join(long id, ProcessName name, String who, boolean isLease, Object caller)
      implements LineInput {}

  /** A process or thread has got the name, perhaps without a wait. That uses up its place. */
  record Served(ProcessName name, Object caller) implements LineInput {}

  /** The attempt in a waiter's turn has failed, and it goes on waiting. */
  record Missed(long id) implements LineInput {}

  /** A wait is over. A waiter that {@code mayReturn} gets its place back if it does so soon. */
  record Quit(long id, boolean mayReturn) implements LineInput {}

  /** The name has another owner, or none. */
  record Changed(ProcessName name) implements LineInput {}

  /** This node has proposed the name's release to the voters. */
  record Releasing(ProcessName name) implements LineInput {}

  record Received(NodeId from, NamesMessage.Waiters news) implements LineInput {}

  record LinkUp(NodeId peer) implements LineInput {}

  record LinkDown(NodeId peer) implements LineInput {}

  /** All nodes that are set aside and do not reply promptly. */
  record Aside(Set<NodeName> nodes) implements LineInput {}
}
