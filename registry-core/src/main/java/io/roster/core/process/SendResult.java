package io.roster.core.process;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeName;

/** The result of a send, as far as this node knows. Delivery is at most once. */
public sealed interface SendResult {

  /**
   * The message is queued, in a local mailbox or for a connected node. It may never be handled: the
   * receiver can exit, the connection can break, or the other node can refuse it. Only the reply to
   * a call proves that it has arrived.
   */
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
