package io.roster.net.nodes;

import io.roster.core.identity.NodeName;
import java.time.Duration;

/** Whether a node answers. */
public sealed interface PingResult {

  /** It has answered after {@code roundTrip}. */
  record Pong(NodeName node, Duration roundTrip) implements PingResult {}

  /** There is no link to it. */
  record NotConnected() implements PingResult {}

  /** There is a link, but no answer came in time. */
  record TimedOut() implements PingResult {}
}
