package io.roster.net.transport.netty;

import io.roster.core.identity.NodeId;
import io.roster.net.wire.LinkMessage.Hello;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/** Opens the connections of links. */
@FunctionalInterface
interface Connector {

  /**
   * Connects within {@code patience} and shakes hands. {@code address} is the relay's if the hello
   * names one.
   */
  void dial(
      InetSocketAddress address,
      Duration patience,
      Hello hello,
      Optional<NodeId> expected,
      DialHandshake.Outcome outcome);
}
