package io.roster.node.names.internal.turns;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NamesMessage;
import java.util.Comparator;

/** A waiter in its line, and the node on which it waits. */
public record LinePlace(NodeId node, NamesMessage.Joined waiter) {

  static final Comparator<LinePlace> ORDER =
      Comparator.<LinePlace>comparingLong(it -> it.waiter.ticket())
          .thenComparing(LinePlace::node)
          .thenComparingLong(it -> it.waiter.id());

  ProcessName name() {
    return waiter.name();
  }

  /** Estimates its heap, with its entries in the tables. */
  int bytes() {
    return 320 + 2 * (name().value().length() + waiter.who().length());
  }
}
