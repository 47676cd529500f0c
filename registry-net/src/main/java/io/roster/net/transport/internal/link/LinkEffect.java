package io.roster.net.transport.internal.link;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.internal.link.Link.Connection;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.event.Level;

/** The effects of {@link LinkMachine}. */
public sealed interface LinkEffect {

  /** Open one connection. {@code address} is the relay's if the route has one. */
  record Dial(
      Link link, LaneInfo info, Route route, InetSocketAddress address, Duration connectTimeout)
      implements LinkEffect {}

  /** Report the loss of {@code connection} as {@link LinkInput.Broken} from now on. */
  record Attach(Link link, Connection connection) implements LinkEffect {}

  record Accept(Connection connection) implements LinkEffect {}

  record Refuse(Connection connection, RefusalCode code, String detail) implements LinkEffect {}

  /** Close a dialled connection that is no longer needed. */
  record Discard(Connection connection) implements LinkEffect {}

  /** Forward {@code connection} to {@code nextHop}, which is the target or another relay. */
  record Relay(
      Connection connection, Route.Onward request, InetSocketAddress nextHop, boolean isLastHop)
      implements LinkEffect {}

  /** Let senders use these connections, one per lane. */
  record Publish(Link link, List<Connection> lanes, Optional<NodeName> relay)
      implements LinkEffect {}

  /** Notify the listeners, then start to deliver frames. */
  record Up(NodeId peer, List<Connection> lanes) implements LinkEffect {}

  /** Move a lane to another connection without losing a frame. */
  record Switch(Connection relayed, Connection direct) implements LinkEffect {}

  /** Stop senders and close the connections. An abort discards unsent data. */
  record Close(Link link, List<Connection> connections, String reason, boolean isAbort)
      implements LinkEffect {}

  record Down(NodeId peer) implements LinkEffect {}

  record Heartbeat(List<Connection> connections) implements LinkEffect {}

  /** Record why the last direct dial failed. */
  record Problem(NodeName peer, RefusalCode code, String detail) implements LinkEffect {}

  record ClearProblem(NodeName peer) implements LinkEffect {}

  record Log(Level level, String message) implements LinkEffect {}

  record Terminated() implements LinkEffect {}
}
