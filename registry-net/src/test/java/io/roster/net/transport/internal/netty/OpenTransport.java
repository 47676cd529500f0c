package io.roster.net.transport.internal.netty;

import io.roster.core.identity.NodeId;
import io.roster.net.options.LinkOptions;
import java.net.BindException;
import java.net.InetSocketAddress;

/** A transport that accepts connections at once, whereas a node opens it when its parts run. */
public final class OpenTransport {

  private OpenTransport() {}

  public static NettyTransport start(NodeId self, InetSocketAddress address, LinkOptions options)
      throws BindException {
    var transport = NettyTransport.bind(self, address, options);
    transport.open();
    return transport;
  }
}
