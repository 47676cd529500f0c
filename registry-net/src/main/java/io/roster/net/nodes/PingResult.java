package io.roster.net.nodes;

import io.roster.core.identity.NodeName;
import java.time.Duration;

/** The result of {@link Nodes#ping}. */
public sealed interface PingResult {

  record Pong(NodeName node, Duration roundTrip) implements PingResult {}

  record NotConnected() implements PingResult {}

  /** The link is up, but no reply arrived in time. */
  record TimedOut() implements PingResult {}
}
