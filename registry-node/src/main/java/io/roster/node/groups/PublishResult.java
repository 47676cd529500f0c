package io.roster.node.groups;

import io.roster.core.identity.NodeName;
import io.roster.net.transport.Sent;
import java.util.Map;

/** The outcome of a publication, as far as the publisher's node knows. */
public sealed interface PublishResult {

  /** It is on its way to every connected node. */
  record Published() implements PublishResult {}

  /**
   * It is on its way, except to the {@code missed} nodes: their links are full or lost, or it is
   * too large.
   */
  record Partial(Map<NodeName, Sent> missed) implements PublishResult {}

  /** Its type is not registered or cannot be encoded. No subscriber gets it. */
  record NotEncodable(String detail) implements PublishResult {}
}
