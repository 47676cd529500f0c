package io.roster.net.membership;

import java.net.InetSocketAddress;

/** Checks gossip addresses. */
public final class GossipAddress {

  private GossipAddress() {}

  /** Whether the address is resolved and is neither a wildcard nor a multicast address. */
  public static boolean isUnicast(InetSocketAddress address) {
    return !address.isUnresolved()
        && !address.getAddress().isAnyLocalAddress()
        && !address.getAddress().isMulticastAddress();
  }
}
