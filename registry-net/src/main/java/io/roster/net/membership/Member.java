package io.roster.net.membership;

import io.roster.core.identity.NodeId;
import java.net.InetSocketAddress;

/**
 * One incarnation of a node, as gossip sees it.
 *
 * @param version raised by the member itself, to refute a suspicion or to publish metadata
 */
public record Member(
    NodeId id,
    InetSocketAddress gossipAddress,
    MemberState state,
    long version,
    NodeMetadata metadata) {

  /** Whether it is alive or suspected. Such a member can receive messages and own names. */
  public boolean isUp() {
    return state == MemberState.ALIVE || state == MemberState.SUSPECT;
  }

  public Member with(MemberState otherState, long otherVersion) {
    return new Member(id, gossipAddress, otherState, otherVersion, metadata);
  }

  /** Whether the address is resolved and is neither a wildcard nor a multicast address. */
  public static boolean isUnicast(InetSocketAddress address) {
    var ip = address.getAddress();
    return ip != null && !ip.isAnyLocalAddress() && !ip.isMulticastAddress();
  }
}
