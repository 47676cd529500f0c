package io.roster.net.membership;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;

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

  /**
   * The role by which a node with voters says that it knows of workers in the memory store.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public static final String MEMORY_STORE_ROLE = "roster:memory";

  public NodeMetadata withLink(InetSocketAddress address) {
    return with(it -> it.link = Optional.of(address));
  }

  public NodeMetadata withArbiter(InetSocketAddress address) {
    return with(it -> it.arbiter = Optional.of(address));
  }

  public NodeMetadata withoutArbiter() {
    return with(it -> it.arbiter = Optional.empty()).withArbiterReady(false);
  }

  public NodeMetadata withArbiterReady(boolean ready) {
    return with(it -> it.ready = ready);
  }

  public NodeMetadata asLeaving() {
    return withLeaving(true);
  }

  public NodeMetadata withLeaving(boolean leaving) {
    return with(it -> it.leaving = leaving);
  }

  public NodeMetadata withWeight(int weight) {
    return with(it -> it.weight = weight);
  }

  public NodeMetadata withRoles(SortedSet<String> roles) {
    return with(it -> it.roles = roles);
  }

  public NodeMetadata withProtocols(ProtocolVersions protocols) {
    return with(it -> it.protocols = protocols);
  }

  public NodeMetadata withArbiterOutnumbered(boolean outnumbered) {
    return with(it -> it.outnumbered = outnumbered);
  }

  private NodeMetadata with(Consumer<Draft> change) {
    var draft = new Draft();
    change.accept(draft);
    return draft.build();
  }

  /** A mutable copy of the components. */
  private final class Draft {
    Optional<InetSocketAddress> link = linkAddress();
    Optional<InetSocketAddress> arbiter = arbiterAddress();
    boolean ready = arbiterReady();
    boolean leaving = leaving();
    int weight = weight();
    SortedSet<String> roles = roles();
    ProtocolVersions protocols = protocols();
    boolean outnumbered = arbiterOutnumbered();

    NodeMetadata build() {
      return new NodeMetadata(link, arbiter, ready, leaving, weight, roles, protocols, outnumbered);
    }
  }
}
