package io.roster.node;

import com.google.common.base.Throwables;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.Announcement;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Election;
import io.roster.net.client.Lease;
import io.roster.net.client.LiveNames;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import io.roster.net.internal.Unloading;
import io.roster.net.internal.Waits;
import io.roster.net.membership.Membership;
import io.roster.net.nodes.Nodes;
import io.roster.net.rpc.Rpc;
import io.roster.net.transport.Transport;
import io.roster.node.admin.Admin;
import io.roster.node.admin.NodeView;
import io.roster.node.admin.RouteTable;
import io.roster.node.admin.internal.probe.ParentTerms;
import io.roster.node.cluster.internal.Admission;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.config.internal.Preflight;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.KeptStates;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.http.internal.HttpPort;
import io.roster.node.internal.ModuleLoader;
import io.roster.node.internal.NameLoss;
import io.roster.node.internal.NodeParts;
import io.roster.node.internal.NodeServices;
import io.roster.node.internal.NodeStopper;
import io.roster.node.internal.SettingsReader;
import io.roster.node.internal.StopStack;
import io.roster.node.internal.StopThread;
import io.roster.node.locks.Locks;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.internal.start.StartGate;
import io.roster.node.quorum.Quorum;
import io.roster.worker.RosterModule;
import io.roster.worker.TopicSubscription;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.net.InetSocketAddress;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One node of a cluster. Thread-safe. A JVM can run many nodes.
 *
 * {@snippet :
 * var options = NodeOptions.loopback("a").port(7001).withStore("jdbc:sqlite:shop.db");
 * try (var node = RosterNode.start(options, new ShopModule())) {
 *   int items = node.worker(Cart.TYPE, "ada").call(reply -> new Add("book", 1, reply));
 * }
 * }
 */
public final class RosterNode implements Workers, ClusterRegistry, AutoCloseable {
  private static final Logger LOG = Loggers.of(RosterNode.class);
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration READY_POLL = Duration.ofMillis(10);

  private final NodeOptions options;
  private final NodeServices services;
  private final ClusterRegistry registry;
  private final Runnable leave;
  private final Runnable crash;

  /** Null in a test cluster. */
  private final @Nullable Network network;

  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<LeaveReport> stopped = new CompletableFuture<>();
  private final CompletableFuture<NodeId> replaced = new CompletableFuture<>();
  private final CompletableFuture<String> refused = new CompletableFuture<>();
  private final CompletableFuture<ExitReason> failed = new CompletableFuture<>();

  /** The parts of a node that need ports. */
  private record Network(NodeParts parts, Admin admin, NodeStopper stopper) {}

  private RosterNode(
      NodeOptions options,
      NodeServices services,
      Runnable leave,
      Runnable crash,
      @Nullable Network network) {
    this.options = options;
    this.services = services;
    this.registry = RosterClient.registryOver(services.ownSession());
    this.leave = leave;
    this.crash = crash;
    this.network = network;
  }

  static RosterNode withPorts(NodeOptions options, NodeParts parts, Admin admin, StopStack stops) {
    var stopper = new NodeStopper(options, parts, stops);
    return new RosterNode(
        options,
        parts.services(),
        stopper::drainAndLeave,
        stopper::crash,
        new Network(parts, admin, stopper));
  }

  /**
   * Internal: creates a node of the {@code TestCluster} in {@code registry-junit}.
   *
   * @hidden Internal: only Roster calls it.
   */
  public static RosterNode withoutPorts(
      NodeOptions options, NodeServices services, Runnable leave, Runnable crash) {
    return new RosterNode(options, services, leave, crash, null);
  }

  /**
   * Internal: notes what a start with the modules that it finds would refuse, and returns their
   * names.
   *
   * @hidden Internal: only Roster calls it.
   */
  public static List<String> dryRun(NodeOptions options, Preflight preflight) {
    return new DryRun(options, preflight).run();
  }

  /**
   * Starts a node with these modules and waits until it is ready.
   *
   * @throws NodeStartException if it cannot start, or is not ready within a minute; nothing is left
   *     running
   */
  public static RosterNode start(NodeOptions options, RosterModule... modules)
      throws NodeStartException {
    var builder = builder(options);
    List.of(modules).forEach(builder::module);
    var node = builder.start();
    try {
      if (node.awaitReady(READY_TIMEOUT)) {
        return node;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    String failing = node.refused.getNow(node.view().readiness().failing());
    String reason = node.services.fleet().admin().refusal().getNow(failing);
    node.leave();
    throw new NodeStartException(
        "node " + options.name() + " did not become ready: " + reason, null);
  }

  /**
   * Builds a node for development and tests: on loopback, with free ports and no secret.
   *
   * @param seeds the {@link #gossipAddress} of nodes to join; none starts a new cluster
   */
  public static Builder loopback(String name, InetSocketAddress... seeds) {
    return builder(
        NodeOptions.loopback(name).withSeeds(Stream.of(seeds).map(HostPort::of).toList()));
  }

  public static Builder builder(NodeOptions options) {
    return new Builder(options);
  }

  /** Collects the modules of a node and starts it. Not thread-safe. */
  public static final class Builder {
    private final NodeOptions options;
    private final List<RosterModule> modules = new ArrayList<>();
    private final List<URLClassLoader> jars = new ArrayList<>();
    private boolean leavesOnShutdown = true;

    private Builder(NodeOptions options) {
      this.options = ParentTerms.adapt(options);
    }

    public Builder module(RosterModule module) {
      modules.add(module);
      return this;
    }

    /** Adds the modules on the class path and in the jars of {@link NodeOptions#modules}. */
    public Builder withModulesFound() {
      modules.addAll(ModuleLoader.fromClassPath());
      List<RosterModule> inJars = ModuleLoader.fromJars(options.modules());
      modules.addAll(inJars);
      jars.addAll(ModuleLoader.loadersOf(inJars));
      return this;
    }

    /**
     * Disables the JVM shutdown hook that calls {@link RosterNode#leave}. Hooks run concurrently,
     * so an application that needs a shutdown order calls {@code leave} itself.
     */
    public Builder withoutShutdownHook() {
      leavesOnShutdown = false;
      return this;
    }

    /**
     * Starts all parts. The node becomes ready later: see {@link RosterNode#awaitReady}. All code
     * that it runs gets the context class loader of the calling thread, extended by the module
     * jars.
     *
     * @throws NodeStartException for example if a port is in use; nothing is left running
     */
    public RosterNode start() throws NodeStartException {
      ClassLoader application = Thread.currentThread().getContextClassLoader();
      try (var _ = new ContextLoader(ModulesClassLoader.of(application, jars)).enter()) {
        return startParts();
      }
    }

    private RosterNode startParts() throws NodeStartException {
      LOG.info("{}: starting Roster, {}", options.name(), SourceCommit.OWN.describe());
      var stops = new StopStack();
      RosterNode node = null;
      try {
        NodeLibraries.check();
        ParentTerms.enforce(options);
        Unloading.beforeStart();
        var routes = new RouteTable();
        nodeModules().forEach(module -> module.addRoutes(routes));
        NodeOptions versioned = options.withFoundAppVersion(JarVersions.of(modules));
        node =
            new NodeStarter(
                    versioned, SettingsReader.install(modules, options.settings()), routes, stops)
                .start();
        // Before the modules start, because the JVM may shut down meanwhile.
        if (leavesOnShutdown) {
          node.addShutdownHook();
        }
        // Nodes that all wait in their modules could not link without the address.
        try (var _ =
            StartGate.of(node.system())
                .whileStarting(node::publishLinkAddress, node::namesObstacle)) {
          for (var module : nodeModules()) {
            module.start(node);
          }
        }
        node.publishLinkAddress();
        node.stopOnFatalEvents();
        return node;
      } catch (Exception | LinkageError e) {
        if (node == null) {
          StopThread.run(options.name().value(), stops::stopAll);
        } else {
          node.crash();
          node.stopped.join(); // the shutdown hook may already be stopping the node
        }
        String cause =
            e instanceof LinkageError ? Throwables.getRootCause(e).toString() : e.getMessage();
        String advice = jars.isEmpty() ? "" : ModulePath.adviceFor(e);
        throw new NodeStartException(
            "node " + options.name() + " cannot start: " + cause + advice, e);
      }
    }

    private List<NodeModule> nodeModules() {
      return modules.stream()
          .filter(NodeModule.class::isInstance)
          .map(NodeModule.class::cast)
          .toList();
    }
  }

  public NodeId id() {
    return services.ports().system().node();
  }

  public NodeOptions options() {
    return options;
  }

  /**
   * The record that a module of this node has read with {@code ModuleContext.settings}.
   *
   * @throws IllegalArgumentException if no module has
   */
  public <T extends Record> T settings(Class<T> type) {
    Object settings = services.ports().provided().get(type);
    if (settings == null) {
      throw new IllegalArgumentException(
          "expected a module that calls context.settings(SECTION, %s.class), got: none"
              .formatted(type.getSimpleName()));
    }
    return type.cast(settings);
  }

  /** The processes of this node. */
  public ProcessSystem system() {
    return services.ports().system();
  }

  /** The cluster-wide names. */
  public GlobalNames names() {
    return services.names();
  }

  @Override
  public List<NameEntry> names(String prefix) {
    return registry.names(prefix);
  }

  @Override
  public NameWatch watch(String prefix, NameWatch.Listener listener) {
    return registry.watch(prefix, listener);
  }

  @Override
  public List<Pid> members(String group) {
    return registry.members(group);
  }

  @Override
  public Lease lease(Duration timeToLive, String label) {
    return registry.lease(timeToLive, label);
  }

  @Override
  public Announcement announce(String name, Map<String, String> metadata, Duration timeToLive) {
    return registry.announce(name, metadata, timeToLive);
  }

  @Override
  public Election elect(
      String name, Map<String, String> metadata, Duration timeToLive, Election.Leader leader) {
    return registry.elect(name, metadata, timeToLive, leader);
  }

  @Override
  public LiveNames follow(String prefix, Consumer<LiveNames> onChange) {
    return registry.follow(prefix, onChange);
  }

  @Override
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String id) {
    return fleet().worker(type, id);
  }

  @Override
  public boolean exists(WorkerType<?, ?, ?> type, String id) {
    return fleet().exists(type, id);
  }

  @Override
  public List<String> ids(WorkerType<?, ?, ?> type, String prefix, String after, int limit) {
    return fleet().ids(type, prefix, after, limit);
  }

  @Override
  public List<String> idsTagged(WorkerType<?, ?, ?> type, String tag, String after, int limit) {
    return fleet().idsTagged(type, tag, after, limit);
  }

  @Override
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return topics().subscribe(topic, type, callback);
  }

  /** The workers of the cluster. */
  public Fleet fleet() {
    return services.fleet();
  }

  /** The connected nodes. */
  public Nodes nodes() {
    return services.toolbox().nodes();
  }

  /** Runs functions and starts processes on other nodes. */
  public Rpc rpc() {
    return services.toolbox().rpc();
  }

  public Groups groups() {
    return services.toolbox().groups();
  }

  public Topics topics() {
    return services.toolbox().topics();
  }

  public Locks locks() {
    return services.toolbox().locks();
  }

  /** Whether this node is on the side that decides. See {@link NodeOptions#withQuorum}. */
  public Quorum quorum() {
    return Quorum.of(system());
  }

  /** Worker states that could not be merged after a split. */
  public KeptStates keptStates() {
    return services.fleet().admin().keptStates();
  }

  public Membership membership() {
    return services.ports().membership();
  }

  /**
   * @hidden Internal: only Roster calls it.
   */
  public Transport transport() {
    return services.ports().transport();
  }

  /**
   * The state that the admin port shows.
   *
   * @hidden Internal: only Roster calls it.
   */
  public NodeView view() {
    return network().admin.view();
  }

  /**
   * Adds this node's {@code roster.*} meters to another registry. Each has the tag {@code node}.
   * They are removed when the node stops.
   */
  public MeterBinder metrics() {
    return services.meters().outputs::add;
  }

  /** The address that other nodes use as a seed. */
  public InetSocketAddress gossipAddress() {
    return network().parts.membership().self().gossipAddress();
  }

  /** The address that nodes and clients connect to. */
  public InetSocketAddress linkAddress() {
    return options.advertised(network().parts.transport().localAddress().getPort());
  }

  /**
   * The address of the embedded Hazelcast member. With voters, nothing listens there unless the
   * cluster keeps workers in memory.
   */
  public InetSocketAddress arbiterAddress() {
    return network().parts.arbiter().address();
  }

  public InetSocketAddress adminAddress() {
    return network().admin.address();
  }

  /** The address of the HTTP port; empty unless {@link NodeOptions#withHttp} has opened it. */
  public Optional<InetSocketAddress> httpAddress() {
    return network().parts.http().map(HttpPort::address);
  }

  /**
   * Whether all stored data is replicated, so that any one node may crash. Waits for other nodes.
   */
  public boolean hasAllCopies() {
    return network == null || network.parts.arbiter().hasAllCopies();
  }

  /**
   * Waits until all readiness checks pass. Returns false on timeout, or if the node has stopped.
   */
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    if (network == null) {
      return !stopped.isDone();
    }
    return Waits.poll(() -> view().readiness().ready(), stopped::isDone, READY_POLL, timeout);
  }

  /**
   * Moves the workers to other nodes, leaves the cluster and stops. Blocks for at most the drain
   * and stop timeouts of {@link NodeOptions}, and for as long as its copies of the states keep
   * moving to other nodes: see {@link #leaveFailure}. Later calls wait for the first and return the
   * same report. An interrupt does not shorten it, and the thread stays interrupted.
   */
  public LeaveReport leave() {
    stopOnce(
        () -> {
          // First, so that callers stop coming while this node can still serve them.
          services.ownSession().leave();
          leave.run();
        });
    return stopped.join();
  }

  /**
   * Why {@link #leave} gave up handing over this node's copies of the states, if it did. For the
   * other nodes that is like a crash. Always empty with a database.
   */
  public Optional<String> leaveFailure() {
    return network == null ? Optional.empty() : network.stopper.leaveFailure();
  }

  /** Same as {@link #leave}. */
  @Override
  public void close() {
    leave();
  }

  /** Stops at once without notifying other nodes. For tests. */
  public void crash() {
    stopOnce(crash);
  }

  /** Completes only if this node has stopped because a newer node has its name. */
  public CompletableFuture<NodeId> replaced() {
    return replaced.copy();
  }

  /**
   * Completes only if this node has stopped because the others refused it at startup, for example
   * because of its certificate or its store, or as a copy of a running voter.
   */
  public CompletableFuture<String> refused() {
    return refused.copy();
  }

  /** Completes only if this node has stopped because the supervisor of its parts exited. */
  public CompletableFuture<ExitReason> failed() {
    return failed.copy();
  }

  private Network network() {
    if (network == null) {
      throw new UnsupportedOperationException(
          "expected a node with ports, got: node " + options.name() + " of a test cluster");
    }
    return network;
  }

  private void addShutdownHook() {
    Runnable onShutdown =
        () -> {
          LOG.info("{}: leaving because the JVM is shutting down", id());
          leave();
        };
    var hook = new Thread(onShutdown, "leave@" + options.name());
    Runtime.getRuntime().addShutdownHook(hook);
    // The removal fails harmlessly if the JVM is already shutting down.
    var _ = stopped.thenRun(() -> Runtime.getRuntime().removeShutdownHook(hook));
  }

  /** What this node still lacks to decide a registration; empty if nothing. */
  private String namesObstacle() {
    // Unlike the readiness check, this does not wait for the copies of the workers' states.
    var arbiter = network().parts.arbiter();
    if (arbiter.decidesNames()
        && arbiter.member().filter(it -> it.isReady() || it.isWaitingForVersion()).isEmpty()) {
      return "Hazelcast has not joined yet";
    }
    var needed = Set.of("joined", "linked", "names", "quorum");
    var checks = view().readiness().checks().stream().filter(it -> needed.contains(it.name()));
    return NodeView.Readiness.of(checks.toList()).failing();
  }

  /** Peers dial this node from now on. */
  private void publishLinkAddress() {
    var address = linkAddress();
    network().parts.membership().updateMetadata(metadata -> metadata.withLink(address));
  }

  /**
   * Each handler gets a new thread, because stopping waits for the thread that reports the event.
   */
  private void stopOnFatalEvents() {
    Executor thread =
        task -> Thread.ofPlatform().daemon().name("watch@" + options.name()).start(task);
    var _ = network().parts.nameLoss().thenAcceptAsync(this::onNameLost, thread);
    system().whenExited(Part.supervisor(system()), why -> thread.execute(() -> onFailed(why)));
    thread.execute(this::stopIfRefused);
    var _ = services.fleet().admin().refusal().thenAcceptAsync(this::onRefused, thread);
  }

  /** The other nodes now ignore this one, so it can neither move workers nor leave. */
  private void onNameLost(NameLoss loss) {
    if (stopBecause(loss.reason(), network().stopper::stopSilently)) {
      var _ = loss.isRefused() ? refused.complete(loss.reason()) : replaced.complete(loss.to());
    }
  }

  private void onFailed(ExitReason reason) {
    if (stopBecause(
        "the supervisor of its parts exited: " + reason, network().stopper::stopSilently)) {
      failed.complete(reason);
    }
  }

  private void stopIfRefused() {
    try {
      var refusal =
          Admission.awaitRefusal(
              network().parts.transport(),
              membership(),
              () -> stopping.get() || view().readiness().ready());
      refusal.ifPresent(this::onRefused);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void onRefused(String reason) {
    if (stopBecause("the other nodes refuse this one: " + reason, network().stopper::leave)) {
      refused.complete(reason);
    }
  }

  private boolean stopBecause(String reason, Runnable steps) {
    return stopOnce(
        () -> {
          LOG.error("{}: stopping because {}", id(), reason);
          steps.run();
        });
  }

  /** Returns false at once if the node is already stopping. */
  private boolean stopOnce(Runnable steps) {
    if (!stopping.compareAndSet(false, true)) {
      return false;
    }
    NodeCondition.of(system()).beginLeave();
    long started = System.nanoTime();
    try {
      steps.run();
    } finally {
      var took = Duration.ofNanos(System.nanoTime() - started);
      var drained = services.fleet().drainProgress();
      Loggers.flush();
      stopped.complete(new LeaveReport(drained.moved(), drained.ended(), took));
      Unloading.afterClose();
    }
    return true;
  }
}
