package io.roster.net.membership.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.net.InetSocketAddress;
import java.util.List;

/** One datagram: a body and piggybacked rumors. */
public record Packet(NodeId from, Body body, List<Rumor> rumors) {

  public sealed interface Body {}

  /** No request or reply; only rumors. */
  public record RumorsOnly() implements Body {}

  public record Ping(long sequence, Addressee addressee) implements Body {}

  public record Ack(long sequence, NodeId who) implements Body {}

  /** Asks the receiver to ping {@code target} and relay the ack. */
  public record PingRequest(long sequence, NodeName target, InetSocketAddress address)
      implements Body {}

  /** The target of a {@link PingRequest} has not replied yet. */
  public record Nack(long sequence) implements Body {}

  public sealed interface Addressee {}

  /** Only this member may reply. Another node may have taken over its address. */
  public record Named(NodeName name) implements Addressee {}

  /** Any node at the address may reply. */
  public record AnyNode() implements Addressee {}
}
