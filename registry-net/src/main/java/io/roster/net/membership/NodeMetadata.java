package io.roster.net.membership;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;

/**
 * What a node publishes about itself. It should change rarely. Start with {@link #PLAIN}.
 *
 * @param linkAddress where it accepts links from nodes and clients
 * @param arbiterAddress where its Hazelcast member listens or will listen; empty if it cannot start
 * @param arbiterReady whether that member has joined
 * @param leaving whether it is handing off its workers and accepts no new ones
 * @param weight its relative share of the workers
 * @param arbiterOutnumbered whether its Hazelcast cluster has at most half of the nodes
 */
public record NodeMetadata(
    Optional<InetSocketAddress> linkAddress,
    Optional<InetSocketAddress> arbiterAddress,
    boolean arbiterReady,
    boolean leaving,
    int weight,
    SortedSet<String> roles,
    ProtocolVersions protocols,
    boolean arbiterOutnumbered) {

  /** The limit of the encoded size. */
  public static final int BYTES_MAX = 512;

  /** Weight one, no addresses, no roles. */
  public static final NodeMetadata PLAIN =
      new NodeMetadata(
          Optional.empty(),
          Optional.empty(),
          false,
          false,
          1,
          Collections.emptySortedSet(),
          ProtocolVersions.FIRST,
          false);

  public NodeMetadata withLink(InetSocketAddress address) {
    return new NodeMetadata(
        Optional.of(address),
        arbiterAddress,
        arbiterReady,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withArbiter(InetSocketAddress address) {
    return new NodeMetadata(
        linkAddress,
        Optional.of(address),
        arbiterReady,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withoutArbiter() {
    return new NodeMetadata(
        linkAddress,
        Optional.empty(),
        false,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withArbiterReady(boolean ready) {
    return new NodeMetadata(
        linkAddress, arbiterAddress, ready, leaving, weight, roles, protocols, arbiterOutnumbered);
  }

  public NodeMetadata asLeaving() {
    return withLeaving(true);
  }

  public NodeMetadata withLeaving(boolean leaving) {
    return new NodeMetadata(
        linkAddress,
        arbiterAddress,
        arbiterReady,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withWeight(int weight) {
    return new NodeMetadata(
        linkAddress,
        arbiterAddress,
        arbiterReady,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withRoles(SortedSet<String> roles) {
    return new NodeMetadata(
        linkAddress,
        arbiterAddress,
        arbiterReady,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withProtocols(ProtocolVersions protocols) {
    return new NodeMetadata(
        linkAddress,
        arbiterAddress,
        arbiterReady,
        leaving,
        weight,
        roles,
        protocols,
        arbiterOutnumbered);
  }

  public NodeMetadata withArbiterOutnumbered(boolean outnumbered) {
    return new NodeMetadata(
        linkAddress, arbiterAddress, arbiterReady, leaving, weight, roles, protocols, outnumbered);
  }
}
