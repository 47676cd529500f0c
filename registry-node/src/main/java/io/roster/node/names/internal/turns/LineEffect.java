package io.roster.node.names.internal.turns;

import io.roster.core.identity.NodeId;
import io.roster.node.names.internal.NamesMessage;
import java.util.List;

/** An effect of {@link WaitingLines}. */
public sealed interface LineEffect {

  /** The waiter should try once, and answer with {@code Missed} or {@code Quit}. */
  record Turn(long id) implements LineEffect {}

  record Send(List<NodeId> to, NamesMessage.Waiters news) implements LineEffect {}
}
