package io.roster.net.membership.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.NodeMetadata;
import java.net.InetSocketAddress;
import java.util.List;

/** What can happen to a {@link Swim}. Immutable. */
public sealed interface GossipInput {

  /** Join through {@code seeds}, and begin to watch. */
  record Start(List<InetSocketAddress> seeds) implements GossipInput {}

  /** The moment that {@link Swim#wakeAtNanos} named has come. */
  record Wake() implements GossipInput {}

  /** An authentic datagram came from {@code source}. */
  record Received(InetSocketAddress source, Packet packet) implements GossipInput {}

  /**
   * A message came over a stream.
   *
   * @param stream as chosen by {@link GossipEffect.Open}, or negative for a stream that a peer
   *     opened
   */
  record StreamHeard(long stream, StreamMessage message) implements GossipInput {}

  /** A host accepted a stream. Its system does so even while the process there is stopped. */
  record StreamAccepted(long stream) implements GossipInput {}

  /**
   * A stream broke or could not be opened.
   *
   * @param refused whether the host answered that nobody listens there
   */
  record StreamFailed(long stream, boolean refused) implements GossipInput {}

  /** Discovery found these seeds; they replace the earlier ones. */
  record Seeds(List<InetSocketAddress> seeds) implements GossipInput {}

  /** Exchange views once with the node at {@code address}. */
  record Meet(InetSocketAddress address) implements GossipInput {}

  /** This node says something new of itself. */
  record Publish(NodeMetadata metadata) implements GossipInput {}

  /** Somebody has reason to believe that this member failed: probe it now. */
  record Check(NodeName name) implements GossipInput {}

  /** Say goodbye. */
  record Leave() implements GossipInput {}
}
