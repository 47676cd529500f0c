package io.roster.node.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.patience.PatientTests;
import io.roster.core.machine.Part;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.discovery.DnsSeeds;
import io.roster.net.membership.internal.discovery.SeedName;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.membership.internal.udp.GossipSettings;
import io.roster.net.membership.internal.udp.Incarnations;
import io.roster.net.membership.internal.udp.NodeMemory;
import io.roster.net.membership.wire.Sizes;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.config.GossipKeyFile;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.NodeSecrets;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.health.internal.protocol.HealthSettings;
import io.roster.node.quorum.internal.Majority;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Prepares gossip from a node's options: keys, seeds and the incarnation. Close it after gossip.
 */
public final class GossipSetup implements AutoCloseable {
  private static final Logger LOG = Loggers.of(GossipSetup.class);
  private static final Duration SEED_TIMEOUT = Duration.ofMillis(1_500);

  private static final Duration SEARCH_PAUSE = Duration.ofMillis(250);

  /** Short, because a voter that has moved from a dead host waits it out. */
  private static final Duration VOTER_TIMEOUT = Duration.ofMillis(500);

  private final NodeOptions options;
  private final Optional<NodeMemory> memory;
  private final Supplier<Keyring> configuredKeys;
  private final Keyring keyring;
  private final DnsSeeds seeds;
  private final Optional<NodeTable> table;
  private final List<InetSocketAddress> remembered;
  private final Stopwatch gossiping = Stopwatch.createUnstarted();
  private volatile boolean isClosed;
  private volatile Supplier<Set<NodeName>> list = Set::of;

  /** {@code table} lists further seeds. */
  public GossipSetup(NodeOptions options, NodeSecrets secrets, Optional<NodeTable> table)
      throws IOException {
    this.table = table;
    this.options = options;
    memory =
        options.dataDirectory().map(folder -> new NodeMemory(folder, options.name()).checked());
    remembered = memory.map(NodeMemory::addresses).orElse(List.of());
    configuredKeys = configuredKeys(options, secrets);
    // Rotated keys take precedence over the configured ones.
    var rotated =
        memory
            .flatMap(NodeMemory::keyring)
            .map(it -> secrets.withoutPublicKey(it, options.cluster()));
    rotated.ifPresent(
        keys -> LOG.info("using gossip keys from the data directory: {}", keys.keys()));
    keyring = rotated.orElseGet(configuredKeys);
    seeds = seeds(options);
  }

  /**
   * Rereads a key file each time, as a restart would. Derives a key only once, because that is
   * slow.
   */
  private static Supplier<Keyring> configuredKeys(NodeOptions options, NodeSecrets secrets) {
    var file = options.security().gossipKeyFile();
    if (file.isPresent()) {
      return () -> GossipKeyFile.read(file.get());
    }
    var derived = secrets.gossipKeys(options.cluster());
    return () -> derived;
  }

  private static DnsSeeds seeds(NodeOptions options) throws IOException {
    var names = new ArrayList<SeedName>();
    options.seeds().forEach(seed -> names.add(new SeedName.Host(seed.host(), seed.port())));
    options.srvNames().forEach(name -> names.add(new SeedName.Srv(name)));
    var server = options.dnsServer();
    return new DnsSeeds(
        options.name(),
        names,
        server.isPresent() ? Optional.of(server.get().resolve()) : Optional.empty());
  }

  /**
   * Chooses an incarnation above all that the cluster and the data directory know. Blocks. Throws
   * if this node is a copy of a running voter.
   */
  public NodeId chooseId() throws IOException {
    var incarnations = new Incarnations(options.cluster(), keyring, Clock.systemUTC());
    var choice = incarnations.choose(options.name(), memory, seeds.find(), SEED_TIMEOUT);
    if (choice.isRejected()) {
      throw new IllegalArgumentException(
          "expected nodes of cluster \"%s\" with the same secret and gossip keys at the seeds, got: a refusal from %s. Pass their secret with --secret-file. If they were given none, run as their user, or pass their file ~/.roster/secret. If they run release 7 without a secret, follow the steps in CHANGELOG.md"
              .formatted(
                  options.cluster(), choice.refusedBy().stream().map(HostPort::of).toList()));
    }
    // Gossip would refuse the copy too, but only after it has opened its store and its log.
    Optional<Member> voter =
        choice
            .last()
            .filter(it -> options.quorumVoters().contains(options.name()) && it.isUp())
            .filter(it -> incarnations.answers(it, VOTER_TIMEOUT));
    if (voter.isPresent()) {
      HostPort address = HostPort.of(voter.get().gossipAddress());
      throw new IOException(copyRefusal(options.name(), "at " + address));
    }
    if (table.isPresent()) {
      requireNoNamesakeElsewhere(incarnations, table.get(), choice.id());
    }
    return choice.id();
  }

  /** A backup of the database has the addresses of the running nodes. */
  private void requireNoNamesakeElsewhere(Incarnations incarnations, NodeTable rows, NodeId self)
      throws IOException {
    Optional<Namesake> namesake =
        incarnations
            .choose(self.name(), Optional.empty(), findSeeds(), VOTER_TIMEOUT)
            .last()
            .filter(Member::isUp)
            .map(it -> new Namesake(it, () -> incarnations.answers(it, VOTER_TIMEOUT)))
            .filter(it -> it.answers().getAsBoolean());
    try {
      if (namesake.isPresent()) {
        namesake.get().requireIn(rows, self);
      }
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Tells the operator of a copy what to do. {@code which} identifies the real voter. */
  static String copyRefusal(NodeName name, String which) {
    return ("expected one voter named %s, got: another one %s, which still answers. To move that"
            + " voter, stop it first. If this machine is a clone, give it another --name and an"
            + " empty data directory")
        .formatted(name, which);
  }

  /**
   * What the node gossips at first. Throws unless that leaves room for its addresses, because it
   * may announce that of Hazelcast long after its start.
   */
  public static NodeMetadata metadata(NodeOptions options) {
    var metadata =
        NodeMetadata.PLAIN
            .withWeight(options.weight())
            .withRoles(options.roles())
            .withProtocols(new ProtocolVersions(ClusterFeature.OLDEST, ClusterFeature.NEWEST));
    var address = options.advertised(options.linkPort());
    int bytes = Sizes.counted(metadata.withLink(address).withArbiter(address));
    checkArgument(
        bytes <= NodeMetadata.BYTES_MAX,
        "expected fewer or shorter roles, for metadata of at most %s bytes, got: %s",
        NodeMetadata.BYTES_MAX,
        bytes);
    return metadata;
  }

  /** Joins the cluster. {@code onLoss} is called if another node has this node's name. */
  public GossipMembership start(NodeId id, Part part, Consumer<NameLoss> onLoss)
      throws IOException {
    var bind = new InetSocketAddress(options.bind(), options.gossipPort());
    var settings =
        GossipSettings.of(id, options.cluster(), keyring, bind)
            .withAdvertise(options.advertised(options.gossipPort()))
            .withOptions(timing(options))
            .withMetadata(metadata(options))
            .withNextKeys(configuredKeys)
            .withSeeds(this::findSeeds)
            .withBackground(part)
            .withVoters(name -> options.quorumVoters().contains(name) || list.get().contains(name))
            .onSuperseded(by -> onLoss.accept(new NameLoss(by, false)))
            .onRefused(voter -> onLoss.accept(new NameLoss(voter, true)));
    var gossip = GossipMembership.start(memory.map(settings::withMemory).orElse(settings));
    gossiping.start();
    if (hasSeeds(options)) {
      new SeedWarning(part, seeds::find, () -> !isClosed && gossip.members().size() < 2, LOG::warn)
          .start();
    }
    return gossip;
  }

  /**
   * Tells {@code majority} what this node has found, until it has a list.
   *
   * @param part may block
   * @param isAllowed false while a database shows nodes that this one does not reach
   */
  public void searchList(
      Part part, Membership gossip, Majority majority, BooleanSupplier isAllowed) {
    // The members of a running cluster look for a lost node at its address, once in each interval.
    Duration wait =
        options.gossipPort() == 0
            ? Duration.ZERO
            : timing(options).reconnectInterval().multipliedBy(2);
    var incarnations = new Incarnations(options.cluster(), keyring, Clock.systemUTC());
    Runnable search =
        new Runnable() {
          private int attempts;

          @Override
          public void run() {
            if (isClosed || !majority.list().isEmpty()) {
              return;
            }
            part.after(++attempts < 40 ? SEARCH_PAUSE : SEARCH_PAUSE.multipliedBy(8), this);
            var found =
                new SeedCount(seeds.find(), seeds.unresolved(), remembered)
                    .count(
                        gossip.self().gossipAddress(),
                        gossip::members,
                        it -> incarnations.knowing(gossip.self().id(), it, VOTER_TIMEOUT));
            majority.found(isAllowed.getAsBoolean() ? found : found.notEnough());
          }
        };
    part.after(Comparators.max(Duration.ZERO, wait.minus(gossiping.elapsed())), search);
  }

  public static boolean hasSeeds(NodeOptions options) {
    return !options.seeds().isEmpty() || !options.srvNames().isEmpty();
  }

  /**
   * {@link #chooseId} ignores a refusal by the store's seeds: another cluster may have such an
   * address now.
   */
  private List<InetSocketAddress> findSeeds() {
    var all = new LinkedHashSet<>(seeds.find());
    try {
      if (table.isPresent()) {
        all.addAll(table.get().seeds());
      }
    } catch (StoreException e) {
      LOG.debug("seeds: cannot read the store: {}", e.getMessage());
    }
    return List.copyOf(all);
  }

  /** Also refuses copies of the voters in the log's list, which this node may not wish for. */
  public void protect(Supplier<Set<NodeName>> voters) {
    list = voters;
  }

  /** The search for sick nodes takes its times from gossip. */
  public HealthSettings health() {
    Duration unit = PatientTests.healthUnit(timing(options).probeInterval());
    return new HealthSettings(options.quorumVoters(), unit, options.setsAside());
  }

  static GossipOptions timing(NodeOptions options) {
    var preset =
        switch (options.preset()) {
          case LOOPBACK ->
              PatientTests.suspicionMultiplier()
                  .map(GossipOptions.loopback()::withSuspicionMultiplier)
                  .orElseGet(GossipOptions::loopback);
          case LAN -> GossipOptions.lan();
          case WAN -> GossipOptions.wan();
        };
    return preset.withForgetAfter(options.forgetAfter());
  }

  @Override
  public void close() {
    isClosed = true;
    seeds.close();
  }
}
