package io.roster.node;

import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Ticker;
import io.roster.net.entry.ClientAcceptor;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.membership.crypto.Keyring;
import io.roster.net.membership.discovery.DnsSeeds;
import io.roster.net.membership.discovery.SeedName;
import io.roster.net.membership.udp.GossipMembership;
import io.roster.net.membership.udp.GossipSettings;
import io.roster.net.membership.udp.Incarnations;
import io.roster.net.membership.udp.NodeMemory;
import io.roster.net.membership.udp.SeedDiscovery;
import io.roster.net.nodes.Nodes;
import io.roster.net.remote.RemoteSignals;
import io.roster.net.rpc.Rpc;
import io.roster.net.tls.Certificates;
import io.roster.net.tracing.Tracings;
import io.roster.net.transport.netty.Cookie;
import io.roster.net.transport.netty.LinkOptions;
import io.roster.net.transport.netty.NettyTransport;
import io.roster.node.config.ClusterOptions;
import io.roster.node.config.GossipKeyFile;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.FleetNode;
import io.roster.node.fleet.internal.FleetOptions;
import io.roster.node.fleet.internal.FleetPorts;
import io.roster.node.fleet.internal.KeptStates;
import io.roster.node.fleet.internal.MessageCodec;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.hazelcast.HazelcastOptions;
import io.roster.node.hazelcast.port.MemberSecurity;
import io.roster.node.locks.Locks;
import io.roster.node.names.ForwardingNameStore;
import io.roster.node.names.GlobalNames;
import io.roster.node.toolbox.Toolbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the parts of one node, each on what those before it gave. Confined to one thread. */
final class NodeStarter {

  private static final Logger LOG = LoggerFactory.getLogger(NodeStarter.class);
  private static final Duration SETTLE_PATIENCE = Duration.ofMillis(1_500);

  private final NodeOptions options;
  private final ModuleSetup modules;
  private final StopStack stops;

  NodeStarter(NodeOptions options, ModuleSetup modules, StopStack stops) {
    this.options = options;
    this.modules = modules;
    this.stops = stops;
  }

  /*
   * The incarnation comes first, because every pid has it. Gossip comes last of the ports, and says where
   * this node takes links only when every part that listens to them runs: a peer that dials earlier
   * would talk to nobody.
   */
  NodeParts start() throws IOException {
    // Gossip would make a node a member that no other can link to.
    options.cluster().security().certificates().ifPresent(Certificates::requireNode);
    var memory = memory();
    var given = givenKeys(options.cluster());
    var keyring = keyring(memory, given);
    var discovery = stops.push("discovery", seeds());
    var id = settle(keyring, memory, discovery);
    var system =
        stops.push(
            "processes",
            ProcessSystem.builder(id)
                .limits(options.local().limits())
                .tracing(Tracings.detect())
                .build());
    var transport = stops.push("links", transport(id));
    var replacement = new Replacement();
    var gossip =
        settings(id, keyring, memory)
            .withNextKeys(given)
            .withSeeds(discovery)
            .withBackground(stops.push("seed lookups", Part.start(system, "gossip")))
            .onSuperseded(replacement::heardOf);
    var membership = stops.push("gossip", GossipMembership.start(gossip));

    transport.onLinks(new BrokenLinks(membership));
    var types = modules.messageTypes();
    var messages = MessageCodec.of(types, system);
    RemoteSignals.connect(system, transport, types);
    var arbiter = stops.push("arbiter", arbiter(membership));
    arbiter.relayed(peer -> transport.relays().containsKey(peer));
    var network = new NodeParts.Network(membership, transport, replacement);
    var names = stops.push("names", names(system, network, arbiter));
    var toolbox =
        new Toolbox(
            Nodes.start(system, transport, network),
            Rpc.serve(system, types, modules.exports()),
            Groups.start(system, transport),
            Topics.start(system, transport, types),
            new Locks(system, names));
    var _ = system.extension(Toolbox.class, () -> toolbox);
    var fleet = stops.push("fleet", fleet(system, network, arbiter, names, messages));
    modules.workerTypes().forEach(fleet::register);
    var clients = ClientAcceptor.start(system, transport, types, new WorkerResolver(names, fleet));
    transport.open();
    membership.subscribe(new LinkDirectory(system, network, clients));
    var keptStates =
        new KeptStates(arbiter.records(), messages, fleet::workers, modules.workerTypes());
    return new NodeParts(
        system, network, arbiter, names, new NodeParts.Served(fleet, keptStates, clients, toolbox));
  }

  /**
   * {@code metadata} with the address that peers are to dial: a literal one, since what a host name
   * means may differ from machine to machine.
   */
  static NodeMetadata withLink(NodeMetadata metadata, InetSocketAddress link) {
    var literal = InetAddress.ofLiteral(link.getAddress().getHostAddress());
    return metadata.withLink(new InetSocketAddress(literal, link.getPort()));
  }

  /* Keys that an operator gave the node while it ran stand above those that it was started with. */
  private static Keyring keyring(Optional<NodeMemory> memory, Supplier<Keyring> given) {
    var kept = memory.flatMap(NodeMemory::keyring);
    kept.ifPresent(
        keys -> LOG.info("gossip keys are those of the data directory: {}", keys.keys()));
    return kept.orElseGet(given);
  }

  /*
   * A file is read each time: what is in it when the node starts again is what counts. What the secret
   * makes is slow to make, and stays.
   */
  private static Supplier<Keyring> givenKeys(ClusterOptions cluster) {
    if (cluster.security().gossipKeyFile().isPresent()) {
      var file = cluster.security().gossipKeyFile().get();
      return () -> GossipKeyFile.read(file);
    }
    var made = Keyring.fromPassphrase(cluster.security().secret().text(), cluster.name());
    return () -> made;
  }

  private NodeId settle(Keyring keyring, Optional<NodeMemory> memory, SeedDiscovery discovery) {
    var cluster = options.cluster();
    var settled =
        new Incarnations(cluster.name(), keyring, Clock.systemUTC())
            .settle(options.name(), memory, discovery.find(), SETTLE_PATIENCE);
    if (settled.isShutOut()) {
      throw new IllegalArgumentException(
          "expected nodes of cluster \"%s\" with the same secret and gossip keys at the seeds, got: %s of another cluster name, secret or keys"
              .formatted(cluster.name(), text(settled.refusedBy())));
    }
    return settled.id();
  }

  private static String text(List<InetSocketAddress> addresses) {
    return addresses.stream()
        .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
        .collect(Collectors.joining(", "));
  }

  private Optional<NodeMemory> memory() {
    var local = options.local();
    return local.keepsData()
        ? Optional.of(new NodeMemory(local.dataDirectory(), options.name()).checked())
        : Optional.empty();
  }

  private NettyTransport transport(NodeId id) throws IOException {
    var cluster = options.cluster();
    var listen = options.network().listen();
    return NettyTransport.bind(
        id, new InetSocketAddress(listen.bind(), listen.ports().link()), links(cluster));
  }

  private static LinkOptions links(ClusterOptions cluster) {
    var security = cluster.security();
    var options = LinkOptions.of(cluster.name(), Cookie.of(security.secret().text()));
    if (security.clientSecret().isPresent()) {
      options = options.withClientCookie(Cookie.of(security.clientSecret().get().text()));
    }
    return security.certificates().map(options::withCertificates).orElse(options);
  }

  private GossipSettings settings(NodeId id, Keyring keyring, Optional<NodeMemory> memory) {
    var cluster = options.cluster();
    var listen = options.network().listen();
    var placement = options.local().placement();
    var settings =
        GossipSettings.of(
                id,
                cluster.name(),
                keyring,
                new InetSocketAddress(listen.bind(), listen.ports().gossip()))
            .withAdvertise(new InetSocketAddress(listen.advertise(), 0))
            .withOptions(gossip(cluster))
            .withMetadata(
                NodeMetadata.PLAIN
                    .withWeight(placement.weight())
                    .withRoles(placement.roles())
                    .withProtocols(
                        new ProtocolVersions(
                            NettyTransport.PROTOCOL_OLDEST, NettyTransport.PROTOCOL_NEWEST)));
    return memory.map(settings::withMemory).orElse(settings);
  }

  static GossipOptions gossip(ClusterOptions cluster) {
    var preset =
        switch (cluster.preset()) {
          case LOOPBACK -> GossipOptions.loopback();
          case LAN -> GossipOptions.lan();
          case WAN -> GossipOptions.wan();
        };
    return preset.withForgetAfter(cluster.forgetAfter());
  }

  private HazelcastArbiter arbiter(GossipMembership membership) throws IOException {
    var listen = options.network().listen();
    var security = options.cluster().security();
    // Hazelcast tells others the address that it binds, so it takes the one that they can dial.
    return HazelcastArbiter.start(
        HazelcastOptions.of(
                options.cluster().name(),
                new InetSocketAddress(listen.advertise(), listen.ports().arbiter()),
                new MemberSecurity(
                    Cookie.of(security.secret().keyFor("hazelcast", 32)), security.certificates()))
            .withRebuildAfter(options.local().arbiter().rebuildAfter()),
        membership,
        Ticker.SYSTEM);
  }

  private GlobalNames names(
      ProcessSystem system, NodeParts.Network network, HazelcastArbiter arbiter) {
    var store = ForwardingNameStore.start(arbiter.store(), network.transport());
    return GlobalNames.start(
        system, network.transport(), network.membership(), store, options.names());
  }

  private Fleet fleet(
      ProcessSystem system,
      NodeParts.Network network,
      HazelcastArbiter arbiter,
      GlobalNames names,
      MessageCodec messages) {
    return FleetNode.start(
        new FleetPorts(
            system,
            network.transport(),
            network.membership(),
            names,
            arbiter.records(),
            messages,
            modules.provided()),
        options.local().keepsData()
            ? FleetOptions.DEFAULT.withDataDirectory(options.local().dataDirectory())
            : FleetOptions.DEFAULT);
  }

  private DnsSeeds seeds() throws IOException {
    var cluster = options.cluster();
    var names = new ArrayList<SeedName>();
    cluster.seeds().forEach(seed -> names.add(new SeedName.Host(seed.host(), seed.port())));
    cluster.discovery().srv().forEach(name -> names.add(new SeedName.Srv(name)));
    var server = cluster.discovery().dnsServer();
    return new DnsSeeds(
        options.name(),
        names,
        server.isPresent() ? Optional.of(server.get().resolve()) : Optional.empty());
  }
}
