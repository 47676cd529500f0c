package io.roster.node.hazelcast.internal;

import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.spi.MemberAddressProvider;
import java.net.InetSocketAddress;

/**
 * Gives Hazelcast its addresses. Its own search skips IPv6 and finds only addresses that an
 * interface lists, which excludes 127.0.1.1.
 */
public record MemberAddresses(InetSocketAddress bound, InetSocketAddress advertised)
    implements MemberAddressProvider {

  @Override
  public InetSocketAddress getBindAddress() {
    return bound;
  }

  @Override
  public InetSocketAddress getBindAddress(EndpointQualifier endpoint) {
    return bound;
  }

  @Override
  public InetSocketAddress getPublicAddress() {
    return advertised;
  }

  @Override
  public InetSocketAddress getPublicAddress(EndpointQualifier endpoint) {
    return advertised;
  }
}
