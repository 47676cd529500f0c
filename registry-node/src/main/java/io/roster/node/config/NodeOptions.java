package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.patience.PatientTests;
import io.roster.core.process.Limits;
import io.roster.net.internal.input.Placeholders;
import io.roster.net.internal.input.Secrets;
import io.roster.net.membership.internal.discovery.SeedName;
import io.roster.node.config.internal.IpAddresses;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.names.NamesOptions;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The options of a node. Each {@code with} method returns a changed copy, or throws {@link
 * IllegalArgumentException} for an invalid value. {@code reference.conf} describes the options in
 * detail.
 */
public final class NodeOptions {
  private static final int APP_VERSION_CHARS_MAX = 100;
  private static final int PORT_STEP = 100;
  private static final int VOTERS_MAX = 15;
  static final int BASE_PORT_MAX = 65_535 - 3 * PORT_STEP;

  private final NodeName name;
  private final Values values;

  /** Never changed after it is passed to the constructor. */
  private static final class Values implements Cloneable {
    String cluster = "roster";
    List<HostPort> seeds = List.of();
    List<String> srvNames = List.of();
    Optional<HostPort> dnsServer = Optional.empty();
    ClusterSecurity security = ClusterSecurity.DEFAULT;
    List<String> clientOwns = List.of();
    Preset preset = Preset.LOOPBACK;
    Duration forgetAfter = Duration.ofDays(1);
    InetAddress bind = InetAddress.getLoopbackAddress();
    InetAddress advertise = bind;
    int gossipPort;
    int linkPort;
    int arbiterPort;

    /** The port that peers dial for gossip, or zero for the bound one. */
    int publishedPort;

    InetSocketAddress admin = new InetSocketAddress(bind, 0);
    String adminToken = "";
    String metricsToken = "";
    boolean adminAllowsHttp;
    Optional<InetSocketAddress> http = Optional.empty();
    Optional<Path> httpTokensFile = Optional.empty();
    boolean httpAllowsPlain;
    Optional<Path> dataDirectory = Optional.empty();
    boolean hasStore;
    boolean hasMode;
    Optional<String> storeUrl = Optional.empty();
    Optional<DataSource> storeDataSource = Optional.empty();
    String storeUser = "";
    String storePassword = "";
    Optional<Path> storePasswordFile = Optional.empty();
    Duration storeTimeout = PatientTests.storeTimeout(Duration.ofSeconds(3));
    int storeShards;
    int storeConnections = 7;
    List<Path> modules = List.of();
    String appVersion = "";
    SettingValues settings = SettingValues.NONE;
    int weight = 1;
    SortedSet<String> roles = ImmutableSortedSet.of();
    Duration drainTimeout = Duration.ofSeconds(20);
    Duration stopTimeout = Duration.ofSeconds(10);
    Duration rebuildAfter = Duration.ofSeconds(30);
    boolean setsAside = true;
    boolean hasLocksOnEverySide;
    Limits limits = Limits.DEFAULT;
    int messageBytesMax = 16 << 20;
    NamesOptions names = NamesOptions.DEFAULT;
    SortedSet<NodeName> voters = ImmutableSortedSet.of();
    Duration longestLease = Duration.ZERO;

    int published(int port) {
      return publishedPort == 0 ? port : port + publishedPort - gossipPort;
    }

    Values copy() {
      try {
        return (Values) clone();
      } catch (CloneNotSupportedException e) {
        throw new AssertionError(e);
      }
    }
  }

  private NodeOptions(NodeName name, Values values) {
    if (!values.bind.isLoopbackAddress()
        || !values.admin.getAddress().isLoopbackAddress()
        || values.http.filter(http -> !http.getAddress().isLoopbackAddress()).isPresent()) {
      values.security.requireFitOutsideLoopback();
    }
    checkArgument(
        values.metricsToken.isEmpty() || !values.metricsToken.equals(values.adminToken),
        "expected a metrics token that differs from the admin token, got: the same");
    checkArgument(
        !values.hasLocksOnEverySide || values.voters.isEmpty(),
        "expected either --quorum or --locks-on-every-side, got: both. Remove one of them");
    if (values.publishedPort != 0) {
      checkPublishedPorts(values);
    }
    this.name = name;
    this.values = values;
  }

  private static void checkPublishedPorts(Values values) {
    var bound = List.of(values.gossipPort, values.linkPort, values.arbiterPort);
    checkArgument(
        !bound.contains(0),
        "expected fixed ports for gossip, links and Hazelcast with a published port, got: %s",
        bound);
    var published = bound.stream().map(values::published).toList();
    checkArgument(
        published.stream().allMatch(port -> port >= 1 && port <= 65_535),
        "expected published ports from 1 to 65535 for gossip, links and Hazelcast, got: %s",
        published);
  }

  /**
   * The defaults: loopback, any free ports, and the secret that is generated for the user.
   *
   * @param name unique in the cluster
   * @param seeds gossip addresses of nodes to join; none starts a new cluster
   */
  public static NodeOptions loopback(String name, HostPort... seeds) {
    return new NodeOptions(new NodeName(name), new Values()).withSeeds(List.of(seeds));
  }

  /**
   * Sets all ports as {@code roster node --port} does: gossip to {@code port}, links and clients to
   * {@code port + 100}, the admin port to {@code port + 200} and Hazelcast to {@code port + 300}.
   * Zero selects any free ports.
   */
  public NodeOptions port(int port) {
    checkArgument(
        port >= 0 && port <= BASE_PORT_MAX,
        "expected a port from 0 (any) to %s, got: %s",
        BASE_PORT_MAX,
        port);
    return withPorts(port, portAt(port, 1), portAt(port, 3))
        .withAdmin(admin().getAddress(), portAt(port, 2));
  }

  /** The port of gossip (index 0), links (1), admin (2) or Hazelcast (3) for a base port. */
  static int portAt(int base, int index) {
    return base == 0 ? 0 : base + index * PORT_STEP;
  }

  /**
   * Sets the gossip addresses of nodes to join, as {@code host:port}. The list may include this
   * node.
   */
  public NodeOptions seeds(String... addresses) {
    return withSeeds(Stream.of(addresses).map(HostPort::parse).toList());
  }

  /** Sets the cluster name. Nodes of other clusters are refused. */
  public NodeOptions withCluster(String cluster) {
    checkArgument(
        cluster.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}"),
        "expected a cluster name of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
            + " letter or digit, got: \"%s\"",
        cluster);
    return with(next -> next.cluster = cluster);
  }

  public NodeOptions withSeeds(List<HostPort> seeds) {
    return with(next -> next.seeds = List.copyOf(seeds));
  }

  /** Sets DNS names whose SRV records list more seeds. */
  public NodeOptions withSrvNames(List<String> names) {
    names.forEach(SeedName.Srv::new); // validates
    return with(next -> next.srvNames = List.copyOf(names));
  }

  /** Sets the DNS server for seed names, instead of the system resolver. */
  public NodeOptions withDnsServer(HostPort server) {
    return with(next -> next.dnsServer = Optional.of(server));
  }

  /** Call this before you set an address outside loopback. */
  public NodeOptions withSecurity(ClusterSecurity security) {
    return with(next -> next.security = security);
  }

  /**
   * Lets Java clients own the names and locks with these prefixes, through leases. {@code "*"}
   * allows all. Default: none. Use the same on all nodes.
   */
  public NodeOptions withClientOwns(String... prefixes) {
    for (String prefix : prefixes) {
      checkArgument(
          prefix.matches("\\*|[^$*][^*]*"),
          "expected a prefix such as services/, or * alone for all names, got: \"%s\"",
          prefix);
    }
    return with(next -> next.clientOwns = List.of(prefixes));
  }

  /** Sets the timing of gossip. Change the default if nodes run on several machines. */
  public NodeOptions withPreset(Preset preset) {
    return with(next -> next.preset = preset);
  }

  /** Sets how long failed members are retried and departed members are remembered. */
  public NodeOptions withForgetAfter(Duration time) {
    checkArgument(
        Range.closed(Duration.ofMinutes(1), Duration.ofDays(365)).contains(time),
        "expected to forget failed members after 1m to 365d, got: %sms",
        time.toMillis());
    return with(next -> next.forgetAfter = time);
  }

  /** Sets the interface for gossip, links and Hazelcast, and the address that peers connect to. */
  public NodeOptions withAddress(InetAddress bind, InetAddress advertise) {
    checkArgument(
        !advertise.isAnyLocalAddress() && !advertise.isMulticastAddress(),
        "expected an address that others can dial, got: %s",
        advertise.getHostAddress());
    // Peers would need a scope, and that differs between machines.
    checkArgument(
        advertise instanceof Inet4Address || !advertise.isLinkLocalAddress(),
        "expected an address that others can dial, got: the link-local address %s",
        advertise.getHostAddress());
    return with(
        next -> {
          next.bind = bind;
          next.advertise = advertise;
        });
  }

  /** Zero selects any free port. The port {@code arbiter} is that of the name store, Hazelcast. */
  public NodeOptions withPorts(int gossip, int link, int arbiter) {
    return with(
        next -> {
          next.gossipPort = checkPort(gossip);
          next.linkPort = checkPort(link);
          next.arbiterPort = checkPort(arbiter);
        });
  }

  /**
   * Sets the gossip port that peers dial, if NAT translates the ports. The ports for links and
   * Hazelcast must be shifted by the same amount. Call this after you have set fixed ports.
   */
  public NodeOptions withPublishedPort(int gossip) {
    checkArgument(gossip >= 1, "expected a published port from 1 to 65535, got: %s", gossip);
    return with(next -> next.publishedPort = gossip);
  }

  /** Sets the address of the HTTP server. Zero selects any free port. */
  public NodeOptions withAdmin(InetAddress bind, int port) {
    return with(next -> next.admin = new InetSocketAddress(bind, checkPort(port)));
  }

  /** Sets a fixed bearer token for the admin port. Empty means none. */
  public NodeOptions withAdminToken(String token) {
    return with(next -> next.adminToken = Placeholders.refuseIn(token));
  }

  /**
   * Sets a bearer token that allows only {@code GET /metrics}, for Prometheus. Empty means none.
   */
  public NodeOptions withMetricsToken(String token) {
    return with(next -> next.metricsToken = Placeholders.refuseIn(token));
  }

  /** Lets other machines use the admin port without TLS, although the node has certificates. */
  public NodeOptions withAdminHttpAllowed(boolean isAllowed) {
    return with(next -> next.adminAllowsHttp = isAllowed);
  }

  /**
   * Opens the HTTP port for programs in other languages. Zero selects any free port.
   *
   * @param tokensFile as {@code roster token} writes it; it is read again when it changes
   */
  public NodeOptions withHttp(InetAddress bind, int port, Path tokensFile) {
    return with(
        next -> {
          next.http = Optional.of(new InetSocketAddress(bind, checkPort(port)));
          next.httpTokensFile = Optional.of(tokensFile);
        });
  }

  /** Lets other machines use the HTTP port without TLS, although the node has certificates. */
  public NodeOptions withHttpPlainAllowed(boolean isAllowed) {
    return with(next -> next.httpAllowsPlain = isAllowed);
  }

  /**
   * Stores a voter's log, the incarnation, known addresses, gossip keys and the list of workers on
   * disk.
   */
  public NodeOptions withDataDirectory(Path directory) {
    return with(next -> next.dataDirectory = Optional.of(directory));
  }

  /**
   * Chooses where the states of workers are kept. All nodes of a cluster need the same store. A
   * database needs the artifact {@code registry-sql}.
   *
   * @param store {@code jdbc:postgresql://HOST/DATABASE}, with any parameters of the driver, {@code
   *     jdbc:sqlite:FILE} if all nodes are on one machine, or {@code memory}, which loses all
   *     states when all nodes stop
   */
  public NodeOptions withStore(String store) {
    Optional<String> url = StoreUrl.ofDatabase(store).map(_ -> store);
    return with(
        next -> {
          next.hasStore = true;
          next.storeUrl = url;
          next.storeDataSource = Optional.empty();
        });
  }

  /**
   * Like {@link #withStore(String)}, with the application's connections to PostgreSQL or SQLite.
   * The node borrows up to six at a time, and does not close the data source.
   */
  public NodeOptions withStore(DataSource dataSource) {
    return with(
        next -> {
          next.hasStore = true;
          next.storeUrl = Optional.empty();
          next.storeDataSource = Optional.of(dataSource);
        });
  }

  /** Sets the user for a PostgreSQL URL. Empty: the URL's parameter {@code user}. */
  public NodeOptions withStoreUser(String user) {
    return with(next -> next.storeUser = user);
  }

  /**
   * Sets the number of shards of each type, up to 4,096, for a cluster that is new in its database.
   * The node does not start if the database has another number. Zero: the stored one, or 256.
   */
  public NodeOptions withStoreShards(int shards) {
    checkArgument(shards >= 0 && shards <= 4_096, "expected 0 to 4096 shards, got: %s", shards);
    return with(next -> next.storeShards = shards);
  }

  /** Sets the password for a PostgreSQL URL. Empty: the URL's parameter {@code password}. */
  public NodeOptions withStorePassword(String password) {
    return with(
        next -> {
          next.storePassword = password;
          next.storePasswordFile = Optional.empty();
        });
  }

  /** Reads the password from a file's first line, at once and whenever a login is refused. */
  public NodeOptions withStorePasswordFile(Path file) {
    return withStorePassword(Secrets.in("roster.store-password-file", file))
        .with(next -> next.storePasswordFile = Optional.of(file));
  }

  /** Sets how long the database may take to reply. The limits for connecting scale with it. */
  public NodeOptions withStoreTimeout(Duration timeout) {
    checkArgument(
        Range.closed(Duration.ofSeconds(1), Duration.ofMinutes(10)).contains(timeout),
        "expected a store timeout from 1s to 10m, got: %sms",
        timeout.toMillis());
    return with(next -> next.storeTimeout = timeout);
  }

  /** Limits the connections to PostgreSQL, including the one for heartbeats. Default: 7. */
  public NodeOptions withStoreConnections(int connections) {
    checkArgument(
        connections >= 2 && connections <= 64,
        "expected 2 to 64 connections, got: %s",
        connections);
    return with(next -> next.storeConnections = connections);
  }

  /** Sets jars that contain a {@code RosterModule}. */
  public NodeOptions withModules(List<Path> jars) {
    return with(next -> next.modules = List.copyOf(jars));
  }

  /**
   * Sets the version of your application, which {@code roster members}, the status page and the
   * metrics show. Empty, the default: the version in the jars of the modules.
   */
  public NodeOptions withAppVersion(String version) {
    checkArgument(
        version.length() <= APP_VERSION_CHARS_MAX
            && version.chars().noneMatch(Character::isISOControl),
        "expected a version of one line and at most %s characters, got: \"%s\"",
        APP_VERSION_CHARS_MAX,
        version);
    return with(next -> next.appVersion = version);
  }

  /**
   * Sets a version from the build, unless one is set. It is cut to fit, so that it stops no node.
   *
   * @hidden Internal: only Roster calls it.
   */
  public NodeOptions withFoundAppVersion(String version) {
    String line = version.replaceAll("\\p{Cc}", " ").strip();
    return values.appVersion.isEmpty()
        ? withAppVersion(Ascii.truncate(line, APP_VERSION_CHARS_MAX, "..."))
        : this;
  }

  /**
   * Sets a value that a module reads with {@code ModuleContext.settings}.
   *
   * @param key without {@code roster.settings}, such as {@code shop.cart-max}
   * @param value as in a configuration file, such as {@code 20s}; a list has commas
   */
  public NodeOptions withSetting(String key, String value) {
    checkArgument(
        !key.isBlank() && !SettingValues.covers(key),
        "expected a key without roster.settings, such as shop.cart-max, got: \"%s\"",
        key);
    var given = new SettingValues.Given(SettingValues.PREFIX + key, value, "set in Java");
    return withSettings(values.settings.with(List.of(given)));
  }

  /**
   * Replaces all settings.
   *
   * @hidden Internal: only Roster calls it.
   */
  public NodeOptions withSettings(SettingValues settings) {
    return with(next -> next.settings = settings);
  }

  /** Sets the node's share of the workers: 1 is normal, 2 twice as many, 0 none. */
  public NodeOptions withWeight(int weight) {
    checkArgument(weight >= 0 && weight <= 100, "expected a weight from 0 to 100, got: %s", weight);
    return with(next -> next.weight = weight);
  }

  /** A worker type can be limited to nodes with a role. */
  public NodeOptions withRoles(Collection<String> roles) {
    return with(next -> next.roles = ImmutableSortedSet.copyOf(roles));
  }

  /** Sets how long a leaving node may take to move its workers ({@code roster.stop.drain}). */
  public NodeOptions withDrainTimeout(Duration timeout) {
    checkArgument(!timeout.isNegative(), "expected a timeout of zero or more, got: %s", timeout);
    return with(next -> next.drainTimeout = timeout);
  }

  /** Sets how long a node may take to stop after the drain ({@code roster.stop.rest}). */
  public NodeOptions withStopTimeout(Duration timeout) {
    checkArgument(timeout.isPositive(), "expected a positive timeout, got: %s", timeout);
    return with(next -> next.stopTimeout = timeout);
  }

  /** Sets how long Hazelcast and gossip may disagree before Hazelcast is restarted. */
  public NodeOptions withRebuildAfter(Duration time) {
    checkArgument(
        time.toSeconds() >= 5,
        "expected 5s or more, which a merge may take, got: %sms",
        time.toMillis());
    return with(next -> next.rebuildAfter = time);
  }

  /** Sets whether sick nodes are set aside. If any node says no, they are only reported. */
  public NodeOptions withSetAside(boolean setsAside) {
    return with(next -> next.setsAside = setsAside);
  }

  /**
   * Sets whether every side of a split grants locks and elects leaders, so that a lock can have two
   * holders. Default: only the side with the majority does. Use the same on all nodes. It cannot be
   * combined with voters.
   */
  public NodeOptions withLocksOnEverySide(boolean isAllowed) {
    return with(next -> next.hasLocksOnEverySide = isAllowed);
  }

  /** Sets the limits of processes, such as the mailbox size. */
  public NodeOptions withLimits(Limits limits) {
    return with(next -> next.limits = limits);
  }

  /**
   * Sets the size limit of a message or reply to or from another node or a client ({@code
   * roster.message-max}): 8 MiB to 1 GiB. The lower limit of the two sides applies.
   */
  public NodeOptions withMessageBytesMax(long bytesMax) {
    // The nodes' own messages, such as batches of names, need the minimum.
    checkArgument(
        bytesMax >= 8 << 20 && bytesMax <= 1 << 30,
        "expected a message limit from 8 MiB to 1 GiB, got: %s bytes",
        bytesMax);
    return with(next -> next.messageBytesMax = (int) bytesMax);
  }

  /** Sets the options of global names, such as the conflict resolver. Use the same on all nodes. */
  public NodeOptions withNames(NamesOptions names) {
    return with(next -> next.names = names);
  }

  /**
   * Lets only the side of a split with a majority of these nodes own names and locks. Other nodes
   * may join, but do not vote. Use the same voters on all nodes. Each voter needs {@link
   * #withDataDirectory a data directory}.
   *
   * @param voters up to 15 node names; usually three or five
   */
  public NodeOptions withQuorum(String... voters) {
    checkArgument(
        voters.length != 1 || !voters[0].matches("[0-9]+"),
        "expected the names of the voting nodes, such as a,b,c, got: the number %s",
        String.join(",", voters));
    checkArgument(
        voters.length <= VOTERS_MAX,
        "expected at most %s voters, got: %s",
        VOTERS_MAX,
        voters.length);
    var names = ImmutableSortedSet.copyOf(Stream.of(voters).map(NodeName::new).toList());
    checkArgument(
        names.size() == voters.length,
        "expected each voter once, got: %s",
        String.join(",", voters));
    return with(
        next -> {
          next.hasMode = true;
          next.voters = names;
        });
  }

  /**
   * Refuses leases with a longer time to live. Voters then wait that long whenever they create a
   * log, even at the first start, which could be the loss of all disks. Use the same on all nodes.
   *
   * @param timeToLive from 15 s to 1 h; or zero, the default, to wait only after lost logs, for the
   *     longest lease that the cluster has granted
   */
  public NodeOptions withLongestLease(Duration timeToLive) {
    checkArgument(
        timeToLive.isZero()
            || Range.closed(Duration.ofSeconds(15), Duration.ofHours(1)).contains(timeToLive),
        "expected a longest lease from 15s to 1h, or 0s, got: %s",
        timeToLive);
    return with(next -> next.longestLease = timeToLive);
  }

  private NodeOptions with(Consumer<Values> change) {
    var next = values.copy();
    change.accept(next);
    return new NodeOptions(name, next);
  }

  static int checkPort(int port) {
    checkArgument(
        port >= 0 && port <= 65_535, "expected a port from 0 (any) to 65535, got: %s", port);
    return port;
  }

  public NodeName name() {
    return name;
  }

  public String cluster() {
    return values.cluster;
  }

  public List<HostPort> seeds() {
    return values.seeds;
  }

  public List<String> srvNames() {
    return values.srvNames;
  }

  public Optional<HostPort> dnsServer() {
    return values.dnsServer;
  }

  public ClusterSecurity security() {
    return values.security;
  }

  public List<String> clientOwns() {
    return values.clientOwns;
  }

  public Preset preset() {
    return values.preset;
  }

  public Duration forgetAfter() {
    return values.forgetAfter;
  }

  public InetAddress bind() {
    return values.bind;
  }

  public InetAddress advertise() {
    return values.advertise;
  }

  /** The address that peers dial to reach a port that this node has bound. */
  public InetSocketAddress advertised(int boundPort) {
    return new InetSocketAddress(IpAddresses.plain(values.advertise), values.published(boundPort));
  }

  public int gossipPort() {
    return values.gossipPort;
  }

  public int linkPort() {
    return values.linkPort;
  }

  public int arbiterPort() {
    return values.arbiterPort;
  }

  public InetSocketAddress admin() {
    return values.admin;
  }

  public String adminToken() {
    return values.adminToken;
  }

  public String metricsToken() {
    return values.metricsToken;
  }

  public boolean adminAllowsHttp() {
    return values.adminAllowsHttp;
  }

  /** Empty if the HTTP port is off. */
  public Optional<InetSocketAddress> http() {
    return values.http;
  }

  public Optional<Path> httpTokensFile() {
    return values.httpTokensFile;
  }

  public boolean httpAllowsPlain() {
    return values.httpAllowsPlain;
  }

  public Optional<Path> dataDirectory() {
    return values.dataDirectory;
  }

  /** Whether a store has been chosen: a database, or memory. */
  public boolean hasStore() {
    return values.hasStore;
  }

  /** The URL of the database as it was given. It can contain a password. */
  public Optional<String> storeUrl() {
    return values.storeUrl;
  }

  public Optional<DataSource> storeDataSource() {
    return values.storeDataSource;
  }

  public String storeUser() {
    return values.storeUser;
  }

  public int storeShards() {
    return values.storeShards;
  }

  public String storePassword() {
    return values.storePassword;
  }

  public Optional<Path> storePasswordFile() {
    return values.storePasswordFile;
  }

  public Duration storeTimeout() {
    return values.storeTimeout;
  }

  public int storeConnections() {
    return values.storeConnections;
  }

  public List<Path> modules() {
    return values.modules;
  }

  /** Empty if it is unknown. The options of a running node have the version that it has found. */
  public String appVersion() {
    return values.appVersion;
  }

  /**
   * The texts that modules may read.
   *
   * @hidden Internal: only Roster calls it.
   */
  public SettingValues settings() {
    return values.settings;
  }

  public int weight() {
    return values.weight;
  }

  public SortedSet<String> roles() {
    return values.roles;
  }

  public Duration drainTimeout() {
    return values.drainTimeout;
  }

  public Duration stopTimeout() {
    return values.stopTimeout;
  }

  public Duration rebuildAfter() {
    return values.rebuildAfter;
  }

  public boolean hasLocksOnEverySide() {
    return values.hasLocksOnEverySide;
  }

  public boolean setsAside() {
    return values.setsAside;
  }

  public Limits limits() {
    return values.limits;
  }

  public int messageBytesMax() {
    return values.messageBytesMax;
  }

  public NamesOptions names() {
    return values.names;
  }

  /**
   * Whether the voters were set, even to none.
   *
   * @hidden Internal: only Roster calls it.
   */
  public boolean hasMode() {
    return values.hasMode;
  }

  /** Empty if the voters learn it from the leases that they grant. */
  public Optional<Duration> longestLease() {
    return Optional.of(values.longestLease).filter(Duration::isPositive);
  }

  /** Empty if the quorum is off. */
  public SortedSet<NodeName> quorumVoters() {
    return values.voters;
  }
}
