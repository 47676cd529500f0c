package io.roster.node.groups;

import io.roster.core.identity.NodeName;
import io.roster.net.transport.Sent;
import java.util.Map;

/** The result of publishing, as far as the publisher's node knows. */
public sealed interface PublishResult {

  /** The message is queued for every connected node. */
  record Published() implements PublishResult {}

  /** The message is queued for all connected nodes except {@code missed}. */
  record Partial(Map<NodeName, Sent> missed) implements PublishResult {}

  /** The message type is not registered or cannot be encoded. No subscriber receives it. */
  record NotEncodable(String detail) implements PublishResult {}
}
