package io.roster.net.membership.internal.udp;

import java.net.InetSocketAddress;
import java.util.List;

/** Finds addresses through which a node can join. Called periodically; may block. */
@FunctionalInterface
public interface SeedDiscovery {

  /** Returns resolved addresses. Logs and skips names that do not resolve. */
  List<InetSocketAddress> find();
}
