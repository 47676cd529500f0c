package io.roster.net.transport.internal.link;

import io.roster.core.identity.NodeId;
import io.roster.net.transport.internal.link.Link.Connection;
import io.roster.net.transport.internal.link.LinkEffect.Dial;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.util.Set;

/** The inputs of {@link LinkMachine}. */
public sealed interface LinkInput {

  /** Keep a link to {@code peer} or a later incarnation. */
  record Connect(NodeId peer, InetSocketAddress address) implements LinkInput {}

  /** Gossip has admitted this voter: refuse later incarnations until it admits one of those. */
  record Admit(NodeId voter) implements LinkInput {}

  /** Close the link to {@code peer} or an earlier incarnation, and stop dialling it. */
  record Forget(NodeId peer) implements LinkInput {}

  /** Gossip has declared {@code peer} dead: abort its link, and redial without relays. */
  record Disconnect(NodeId peer, String reason) implements LinkInput {}

  /** Only other nodes reach {@code peer}: abort its direct link, and dial it through a relay. */
  record Reroute(NodeId peer) implements LinkInput {}

  /** Neither dial nor accept new links. */
  record StopLinking() implements LinkInput {}

  /** Close all links. Ends with {@link LinkEffect.Terminated}. */
  record Shutdown() implements LinkInput {}

  /** A peer has connected and authenticated. It waits to be accepted or refused. */
  record Incoming(NodeId peer, LaneInfo info, Route route, Connection connection)
      implements LinkInput {}

  /** The TCP connection is established and the handshake has begun. */
  record HelloSent(Dial dial) implements LinkInput {}

  record DialSucceeded(Dial dial, NodeId peer, Connection connection) implements LinkInput {}

  record DialFailed(Dial dial, RefusalCode code, String detail) implements LinkInput {}

  /** The link has lost a connection, or must be closed for another reason. */
  record Broken(Link link, String reason) implements LinkInput {}

  /** Reply to {@link LinkEffect.Close}: no connection of the link delivers frames any more. */
  record Closed(Link link) implements LinkInput {}

  /** Reply to {@link LinkEffect.Heartbeat}: the connections without input since the last one. */
  record Silent(Set<Connection> connections) implements LinkInput {}
}
