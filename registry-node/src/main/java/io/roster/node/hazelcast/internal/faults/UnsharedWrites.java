package io.roster.node.hazelcast.internal.faults;

import io.roster.net.membership.Member;
import io.roster.net.membership.NodeMetadata;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Knows whether this node has written states that most nodes lack. Without a quorum, a node that
 * flaps works as the side of a split until it learns of its verdict. It then gossips this, and the
 * others let it merge once more. Thread-safe.
 */
public final class UnsharedWrites {

  /** The role by which a node gossips that it has such writes. */
  private static final String UNSHARED_WRITES_ROLE = "roster:last-copies";

  private static final int SHARED = Integer.MAX_VALUE;

  /** The size of the smallest cluster that has taken a write, until it has grown. */
  private final AtomicInteger members = new AtomicInteger(SHARED);

  public void onWrite(int clusterSize) {
    members.accumulateAndGet(clusterSize, Math::min);
  }

  /** A cluster of this size has all that this node has written. */
  public void onJoined(int clusterSize) {
    members.updateAndGet(before -> clusterSize > before ? SHARED : before);
  }

  public boolean exist(List<Member> gossip) {
    return 2L * members.get() <= gossip.stream().filter(Member::isUp).count();
  }

  static boolean areAnnouncedBy(Member member) {
    return member.metadata().roles().contains(UNSHARED_WRITES_ROLE);
  }

  static NodeMetadata announced(NodeMetadata metadata, boolean exist) {
    var roles = new TreeSet<>(metadata.roles());
    var _ = exist ? roles.add(UNSHARED_WRITES_ROLE) : roles.remove(UNSHARED_WRITES_ROLE);
    return metadata.withRoles(Collections.unmodifiableSortedSet(roles));
  }
}
