package io.roster.net.membership.internal.udp;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.wire.Sizes;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The arguments of {@link GossipMembership#start}. A builder: each method changes this object. */
public final class GossipSettings {
  final NodeId self;
  final String cluster;
  final Keyring keyring;
  final InetSocketAddress bind;
  private InetSocketAddress advertise;
  private NodeMetadata metadata = NodeMetadata.PLAIN;
  GossipOptions options = GossipOptions.lan();
  SeedDiscovery seeds = List::of;
  Optional<NodeMemory> memory = Optional.empty();
  Supplier<Keyring> nextKeys;
  Optional<Scheduler> background = Optional.empty();
  Consumer<NodeId> onSuperseded = node -> {};
  Consumer<NodeId> onRefused = voter -> {};
  Predicate<NodeName> voters = name -> false;

  private GossipSettings(NodeId self, String cluster, Keyring keyring, InetSocketAddress bind) {
    this.self = self;
    this.cluster = cluster;
    this.keyring = keyring;
    this.bind = bind;
    this.advertise = bind;
    this.nextKeys = () -> keyring;
  }

  /** The {@code lan} preset without seeds. With port 0, the system chooses the port. */
  public static GossipSettings of(
      NodeId self, String cluster, Keyring keyring, InetSocketAddress bind) {
    require(
        !cluster.isBlank() && cluster.length() <= 255,
        "a cluster name of 1 to 255 characters",
        '"' + cluster + '"');
    require(!bind.isUnresolved(), "a resolved bind address", bind);
    require(
        !keyring.isInsecure() || bind.getAddress().isLoopbackAddress(),
        "a loopback address for unencrypted gossip",
        bind);
    return new GossipSettings(self, cluster, keyring, bind);
  }

  /** The address that other members use. Port 0 means the bound port. */
  public GossipSettings withAdvertise(InetSocketAddress address) {
    require(Member.isUnicast(address), "an address that others can reach", address);
    this.advertise = address;
    return this;
  }

  public GossipSettings withSeeds(SeedDiscovery seeds) {
    this.seeds = seeds;
    return this;
  }

  public GossipSettings withMemory(NodeMemory memory) {
    this.memory = Optional.of(memory);
    return this;
  }

  /** Supplies the keys that are configured for the next start. Default: the initial keys. */
  public GossipSettings withNextKeys(Supplier<Keyring> nextKeys) {
    this.nextKeys = nextKeys;
    return this;
  }

  public GossipSettings withOptions(GossipOptions options) {
    this.options = options;
    return this;
  }

  public GossipSettings withMetadata(NodeMetadata metadata) {
    this.metadata = validate(metadata);
    return this;
  }

  /** Runs seed lookups and saves addresses. The caller closes it. Default: a private thread. */
  public GossipSettings withBackground(Scheduler background) {
    this.background = Optional.of(background);
    return this;
  }

  /** The names that no process can take while their member answers. Asked on any thread. */
  public GossipSettings withVoters(Predicate<NodeName> voters) {
    this.voters = voters;
    return this;
  }

  /** Called on the gossip thread when a later process takes this node's name. Must not block. */
  public GossipSettings onSuperseded(Consumer<NodeId> onSuperseded) {
    this.onSuperseded = onSuperseded;
    return this;
  }

  /** Like {@link #onSuperseded}, but when a running voter keeps the name. */
  public GossipSettings onRefused(Consumer<NodeId> onRefused) {
    this.onRefused = onRefused;
    return this;
  }

  Member initialMember(int boundPort) {
    var ip = advertise.getAddress();
    require(!ip.isAnyLocalAddress(), "an address to advertise instead of the wildcard", bind);
    int port = advertise.getPort() == 0 ? boundPort : advertise.getPort();
    return new Member(self, new InetSocketAddress(ip, port), MemberState.ALIVE, 0, metadata);
  }

  static NodeMetadata validate(NodeMetadata metadata) {
    int bytes = Sizes.counted(metadata);
    require(
        bytes <= NodeMetadata.BYTES_MAX,
        "metadata of at most " + NodeMetadata.BYTES_MAX + " bytes",
        bytes);
    require(metadata.weight() >= 0, "a weight of zero or more", metadata.weight());
    return metadata;
  }

  private static void require(boolean condition, String expected, Object actual) {
    checkArgument(condition, "expected %s, got: %s", expected, actual);
  }
}
