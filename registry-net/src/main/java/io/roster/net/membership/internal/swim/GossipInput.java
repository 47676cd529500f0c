package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.util.List;

/** An input of {@link Swim}. */
public sealed interface GossipInput {

  /** Join through {@code seeds} and start probing. */
  record Start(List<InetSocketAddress> seeds) implements GossipInput {}

  /** An authenticated datagram. */
  record Received(InetSocketAddress source, Packet packet) implements GossipInput {}

  /** The stream ID is negative if the peer opened the stream. */
  record StreamReceived(long stream, StreamMessage message) implements GossipInput {}

  /** The peer's kernel accepted a connection. It does so even if the process is paused. */
  record StreamAccepted(long stream) implements GossipInput {}

  /** A stream broke or could not connect. {@code refused} means that the port is closed. */
  record StreamFailed(long stream, boolean refused) implements GossipInput {}

  /** Replaces the seeds. */
  record Seeds(List<InetSocketAddress> seeds) implements GossipInput {}

  /** Sync views once with the node at {@code address}. */
  record Meet(InetSocketAddress address) implements GossipInput {}

  record Publish(NodeMetadata metadata) implements GossipInput {}

  /** Probe this member now. */
  record Check(NodeName name) implements GossipInput {}

  record Leave() implements GossipInput {}
}
