package io.roster.node.hazelcast;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.hazelcast.port.MemberSecurity;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Options of the embedded member.
 *
 * @param bind the address that peers dial. The member also listens on it, unless it is started with
 *     another. Port 0 selects a free port
 * @param rebuildAfter how long Hazelcast and gossip may disagree before the smaller side restarts
 *     its members
 * @hidden Internal: public only for Roster's own packages.
 */
public record HazelcastOptions(
    String clusterName, InetSocketAddress bind, MemberSecurity security, Duration rebuildAfter) {
  public static HazelcastOptions of(
      String clusterName, InetSocketAddress bind, MemberSecurity security) {
    return new HazelcastOptions(clusterName, bind, security, Duration.ofSeconds(30));
  }

  public HazelcastOptions withRebuildAfter(Duration rebuildAfter) {
    return new HazelcastOptions(clusterName, bind, security, rebuildAfter);
  }

  /** The address that peers dial when the member listens on {@code bound}. */
  InetSocketAddress advertised(InetSocketAddress bound) {
    return bind.getPort() == 0 ? new InetSocketAddress(bind.getAddress(), bound.getPort()) : bind;
  }

  public HazelcastOptions {
    checkArgument(!clusterName.isBlank(), "expected a cluster name, got a blank one");
    checkArgument(
        !bind.isUnresolved() && !bind.getAddress().isAnyLocalAddress(),
        "expected the address of one interface for the name store, got: %s",
        bind);
    checkArgument(
        rebuildAfter.isPositive(), "expected a positive rebuildAfter, got: %s", rebuildAfter);
  }
}
