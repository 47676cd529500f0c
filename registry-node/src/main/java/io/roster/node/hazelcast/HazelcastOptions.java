package io.roster.node.hazelcast;

import io.roster.node.hazelcast.port.MemberSecurity;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Options of the embedded member.
 *
 * @param bind an address of one interface; port 0 selects a free port
 * @param rebuildAfter how long Hazelcast and gossip may disagree before the smaller side restarts
 *     its members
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

  public HazelcastOptions {
    if (clusterName.isBlank()) {
      throw new IllegalArgumentException("expected a cluster name, got a blank one");
    }
    if (bind.isUnresolved() || bind.getAddress().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "expected the address of one interface for the name store, got: " + bind);
    }

    if (!rebuildAfter.isPositive()) {
      throw new IllegalArgumentException("expected a positive rebuildAfter, got: " + rebuildAfter);
    }
  }
}
