package io.roster.node.hazelcast;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MergePolicyConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.spi.discovery.integration.DiscoveryService;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.hazelcast.internal.MemberAddresses;
import io.roster.node.hazelcast.internal.MemberAttributes;
import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.hazelcast.internal.names.MergeRelief;
import io.roster.node.hazelcast.internal.workers.Departure;
import io.roster.node.hazelcast.internal.workers.HazelcastPartitions;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The configuration of the embedded member. */
final class HazelcastConfigs {
  static final String NAMES_MAP = "roster.names.default";

  /** Members of release 7 use it until they have converted the workers of release 1. */
  private static final String RECORDS_MAP = "roster.workers.default";

  /**
   * Timeouts are much shorter than the defaults. The merge timer is off because gossip triggers
   * merges, and two searches would merge twice. Its interval still limits how long a cluster may
   * take to freeze.
   */
  private static final Map<String, String> PROPERTIES =
      Map.ofEntries(
          Map.entry("hazelcast.discovery.enabled", "true"),
          Map.entry("hazelcast.phone.home.enabled", "false"),
          Map.entry("hazelcast.shutdownhook.enabled", "false"),
          Map.entry("hazelcast.socket.bind.any", "false"),
          Map.entry("hazelcast.socket.server.bind.any", "false"),
          Map.entry("hazelcast.logging.details.enabled", "true"),
          Map.entry("hazelcast.logging.shutdown", "false"),
          Map.entry("hazelcast.wait.seconds.before.join", "0"),
          Map.entry("hazelcast.max.wait.seconds.before.join", "0"),
          Map.entry("hazelcast.connect.all.wait.seconds", "0"),
          Map.entry("hazelcast.max.join.seconds", "60"),
          Map.entry("hazelcast.max.join.merge.target.seconds", "5"),
          Map.entry("hazelcast.heartbeat.interval.seconds", "2"),
          Map.entry("hazelcast.max.no.heartbeat.seconds", "5"),
          Map.entry("hazelcast.member.list.publish.interval.seconds", "10"),
          // Also how often a new master asks a member that does not yet suspect the old one. Twenty
          // attempts take a second, and gossip tells all nodes of a death within that time.
          Map.entry("hazelcast.mastership.claim.timeout.seconds", "20"),
          Map.entry("hazelcast.partial.member.disconnection.resolution.heartbeat.count", "3"),
          Map.entry("hazelcast.merge.first.run.delay.seconds", String.valueOf(Integer.MAX_VALUE)),
          Map.entry("hazelcast.merge.next.run.delay.seconds", "1"),

          // How long Hazelcast waits for a reply that a broken connection lost.
          Map.entry("hazelcast.operation.call.timeout.millis", "2000"),
          // Backups can take this long under load. Gossip reports failed members sooner.
          Map.entry("hazelcast.operation.backup.timeout.millis", "2000"),
          Map.entry("hazelcast.operation.fail.on.indeterminate.state", "true"),
          Map.entry("hazelcast.invocation.retry.pause.millis", "100"),
          Map.entry(
              "hazelcast.partition.migration.timeout",
              String.valueOf(Departure.MIGRATION_TIMEOUT.toSeconds())),
          // Departure ends the wait sooner, and reports it.
          Map.entry("hazelcast.graceful.shutdown.max.wait", "3600"),
          Map.entry("hazelcast.slow.operation.detector.enabled", "false"),
          Map.entry("hazelcast.health.monitoring.level", "OFF"),
          Map.entry("hazelcast.operation.thread.count", "2"),
          Map.entry("hazelcast.operation.generic.thread.count", "2"),
          // The thread that reads a response handles it, which saves two wake-ups for each write.
          Map.entry("hazelcast.operation.response.thread.count", "0"),
          // A partition takes no writes while it migrates, and each of many migrations at once
          // takes longer.
          Map.entry("hazelcast.partition.max.parallel.migrations", "2"),
          Map.entry("hazelcast.io.input.thread.count", "1"),
          Map.entry("hazelcast.io.output.thread.count", "1"),
          Map.entry("hazelcast.event.thread.count", "1"));

  private HazelcastConfigs() {}

  static Config config(
      HazelcastOptions options, NodeId self, InetSocketAddress bound, DiscoveryService discovery) {
    var config = new OwnConfig().setClusterName(options.clusterName());
    // Must be unique in the JVM, which may run many nodes.
    config.setInstanceName(
        "roster-" + options.clusterName() + "-" + self + "-" + System.nanoTime());
    config.setClassLoader(HazelcastConfigs.class.getClassLoader());
    PROPERTIES.forEach(config::setProperty);
    config.setProperty("hazelcast.partition.count", String.valueOf(MemoryPartitions.COUNT));
    config.getMetricsConfig().setEnabled(false);
    config.getJetConfig().setEnabled(false);
    MemberAttributes.of(self, HazelcastPartitions.BYTES_MAX)
        .forEach(config.getMemberAttributeConfig()::setAttribute);
    var addresses = new MemberAddresses(bound, options.advertised(bound));
    // Hazelcast dials from its advertised address, which a machine behind NAT does not have.
    boolean isOwn = bound.getAddress().equals(addresses.advertised().getAddress());
    config.setProperty("hazelcast.socket.client.bind", String.valueOf(isOwn));
    network(config.getAdvancedNetworkConfig(), addresses, discovery);
    config
        .getSerializationConfig()
        .addDataSerializableFactory(TypeIds.FACTORY_ID, new Serializables())
        .setJavaSerializationFilterConfig(filter());
    config.addMapConfig(
        map(NAMES_MAP)
            .setMergePolicyConfig(new MergePolicyConfig(NameMergePolicy.class.getName(), 500)));
    MergeRelief.addTo(config, NAMES_MAP);
    config.addMapConfig(map(RECORDS_MAP));
    return config;
  }

  /** Two synchronous backups would stop every write when one node is slow. */
  private static MapConfig map(String name) {
    return new MapConfig(name).setBackupCount(1).setAsyncBackupCount(1);
  }

  /** Opens only the member endpoint: no client, REST or memcache endpoint. */
  private static void network(
      AdvancedNetworkConfig network, MemberAddresses addresses, DiscoveryService discovery) {
    network.setEnabled(true);
    network.getMemberAddressProviderConfig().setEnabled(true).setImplementation(addresses);
    var endpoint =
        new ServerSocketEndpointConfig()
            .setPort(addresses.bound().getPort())
            .setPortAutoIncrement(false);
    // The connect timeout property does not apply to endpoints. Without a limit, an attempt that
    // began during a split waits for TCP's next retransmission, and delays the merge by seconds.
    endpoint.setSocketConnectTimeoutSeconds(1);
    network.setMemberEndpointConfig(endpoint);
    var join = network.getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setConnectionTimeoutSeconds(1);
    join.getDiscoveryConfig().setDiscoveryServiceProvider(_ -> discovery);
  }

  /**
   * Members need Java serialization for exceptions and, during merges, the cluster state. Excludes
   * Hazelcast classes that run code and JDK packages that exceptions do not need.
   */
  static JavaSerializationFilterConfig filter() {
    var allowed =
        new ClassFilter()
            .addPrefixes("com.hazelcast.", "[")
            .addPackages("java.lang", "java.util", "java.util.concurrent", "java.io")
            .addClasses("java.net.SocketException", "java.net.ConnectException");
    var forbidden =
        new ClassFilter()
            .addPrefixes(
                "com.hazelcast.client.",
                "com.hazelcast.executor.",
                "com.hazelcast.jet.",
                "com.hazelcast.scheduledexecutor.",
                "com.hazelcast.shaded.",
                "com.hazelcast.sql.");
    return new JavaSerializationFilterConfig()
        .setDefaultsDisabled(true)
        .setWhitelist(allowed)
        .setBlacklist(forbidden);
  }

  /** Ignores system properties, such as {@code hazelcast.local.*}: they are the application's. */
  private static final class OwnConfig extends Config {
    @Override
    public @Nullable String getProperty(String name) {
      return getProperties().getProperty(name);
    }
  }
}
