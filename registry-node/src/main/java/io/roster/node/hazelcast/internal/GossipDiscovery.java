package io.roster.node.hazelcast.internal;

import com.google.common.collect.Lists;
import com.hazelcast.cluster.Address;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.SimpleDiscoveryNode;
import com.hazelcast.spi.discovery.integration.DiscoveryService;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Gives Hazelcast the addresses of live members for joins and merges. Each dead address would cost
 * seconds.
 */
public record GossipDiscovery(Supplier<List<InetSocketAddress>> ready) implements DiscoveryService {

  @Override
  public Iterable<DiscoveryNode> discoverNodes() {
    return Lists.transform(ready.get(), address -> new SimpleDiscoveryNode(new Address(address)));
  }

  @Override
  public Map<String, String> discoverLocalMetadata() {
    return Map.of();
  }

  @Override
  public void start() {}

  @Override
  public void destroy() {}
}
