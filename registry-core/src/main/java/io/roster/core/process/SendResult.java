package io.roster.core.process;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeName;

/** The result of a send, as far as this node knows. Delivery is at most once. */
public sealed interface SendResult {

  /** The message is in a local mailbox, or queued on an established connection. */
  record Delivered() implements SendResult {}

  /** The pid is dead, the alias is revoked or the name is unknown. */
  record NoSuchProcess(Destination destination) implements SendResult {}

  record ConnectionLost(NodeName node) implements SendResult {}

  /** A mailbox or a send buffer is full. {@code queued} counts messages or bytes, respectively. */
  record Overloaded(Destination destination, long queued) implements SendResult {}

  record TooLarge(long bytes, long bytesMax) implements SendResult {}

  /** The message is null, or its type is unregistered or unsupported. */
  record NotEncodable(String detail) implements SendResult {}

  static SendResult delivered() {
    return new Delivered();
  }
}
