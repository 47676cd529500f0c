package io.roster.node;

import io.roster.core.identity.NodeId;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.nodes.Nodes;
import io.roster.net.rpc.Rpc;
import io.roster.net.transport.Transport;
import io.roster.node.admin.AdminServer;
import io.roster.node.admin.NodeMetrics;
import io.roster.node.admin.NodeView;
import io.roster.node.admin.StandardRoutes;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.KeptStates;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.locks.Locks;
import io.roster.node.names.GlobalNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of a cluster: gossip, links, processes, names, workers and the admin port. Thread-safe;
 * many fit in one JVM.
 *
 * {@snippet :
 * try (var node = RosterNode.builder(NodeOptions.loopback("a")).start()) {
 *   node.awaitReady(Duration.ofSeconds(10));
 * }
 * }
 */
public final class RosterNode implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RosterNode.class);
  private static final Duration GOODBYE = Duration.ofSeconds(2);
  private static final Duration READY_POLL = Duration.ofMillis(10);

  private final NodeOptions options;
  private final NodeParts parts;
  private final NodeView view;
  private final AdminServer admin;
  private final StopStack stops;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final CompletableFuture<LeaveReport> ended = new CompletableFuture<>();
  private final CompletableFuture<NodeId> replaced = new CompletableFuture<>();
  private final CompletableFuture<String> refused = new CompletableFuture<>();

  private RosterNode(
      NodeOptions options, NodeParts parts, NodeView view, AdminServer admin, StopStack stops) {
    this.options = options;
    this.parts = parts;
    this.view = view;
    this.admin = admin;
    this.stops = stops;
  }

  /** Begins a node. */
  public static Builder builder(NodeOptions options) {
    return new Builder(options);
  }

  /** Gathers what a node is made of. Confined to one thread. */
  public static final class Builder {

    private final NodeOptions options;
    private final List<RosterModule> modules = new ArrayList<>();
    private boolean leavesOnShutdown = true;

    private Builder(NodeOptions options) {
      this.options = options;
    }

    /** Adds a module. */
    public Builder module(RosterModule module) {
      modules.add(module);
      return this;
    }

    /** Adds the modules of the class path and those of the jars that the options name. */
    public Builder withModulesFound() {
      modules.addAll(ModuleLoader.fromClassPath());
      modules.addAll(ModuleLoader.fromJars(options.local().modules()));
      return this;
    }

    /**
     * Leaves the node's end to the application. By default a JVM shutdown hook calls {@link
     * RosterNode#leave}, so that workers keep their state at SIGTERM, Ctrl-C and {@link
     * System#exit}. Shutdown hooks run concurrently: an application that must stop other things
     * before the node, or after it, calls {@code leave} from its own hook.
     */
    public Builder withoutShutdownHook() {
      leavesOnShutdown = false;
      return this;
    }

    /**
     * Starts every part. Returns when all run; the node is ready a moment later, see {@link
     * RosterNode#awaitReady}.
     *
     * @throws NodeStartException if a port is taken, say; nothing is left running
     */
    public RosterNode start() throws NodeStartException {
      var stops = new StopStack();
      ModuleSetup setup;
      RosterNode node;
      try {
        setup = ModuleSetup.of(modules);
        node = startParts(setup, stops);
      } catch (Exception e) {
        stops.stopAll();
        throw cannotStart(e);
      }
      begin(node, setup.startActions());
      return node;
    }

    /** A start action may take long: the node has to leave if the JVM shuts down meanwhile. */
    private void begin(RosterNode node, List<ModuleContext.StartAction> actions)
        throws NodeStartException {
      try {
        if (leavesOnShutdown) {
          ShutdownHook.add(node, node.ended);
        }
        node.begin(actions);
      } catch (Exception e) {
        node.crash();
        // If the shutdown hook has begun to end the node, that goes on.
        node.ended.join();
        throw cannotStart(e);
      }
    }

    private NodeStartException cannotStart(Exception cause) {
      return new NodeStartException(
          "node " + options.name() + " cannot start: " + cause.getMessage(), cause);
    }

    private RosterNode startParts(ModuleSetup setup, StopStack stops) throws Exception {
      var parts = new NodeStarter(options, setup, stops).start();
      var expiry =
          new CertificateExpiry(
              options.name(), options.cluster().security().certificates(), Clock.systemUTC());
      expiry.watch(parts.system().timers());
      var readiness = new NodeReadiness(parts, options.cluster().hasSeeds());
      var view = new LiveView(parts, readiness, expiry);
      return new RosterNode(options, parts, view, admin(setup, parts, view, stops), stops);
    }

    private AdminServer admin(ModuleSetup setup, NodeParts parts, NodeView view, StopStack stops)
        throws IOException {
      var name = options.name().value();
      var metrics = stops.push("metrics", new NodeMetrics(name));
      var routes = setup.routeTable();
      StandardRoutes.install(routes, view);
      metrics.install(routes, view);
      metrics.install(parts.system()::stats);
      GossipMetrics.install(metrics.registry(), parts.membership()::stats, Ticker.SYSTEM);
      new OperatorRoutes(parts, setup.jsonMessages()).install(routes, view);
      new ToolboxRoutes(parts, setup.jsonMessages()).install(routes);
      new KeyRoutes(parts.membership().keyRotation()).install(routes);
      return stops.push("admin", AdminServer.start(options, routes));
    }
  }

  private void begin(List<ModuleContext.StartAction> actions) throws Exception {
    for (var action : actions) {
      action.run(this);
    }
    parts.membership().updateMetadata(metadata -> NodeStarter.withLink(metadata, linkAddress()));
    parts.replacement().onHeard("replaced@" + options.name(), this::endReplaced);
    var _ =
        Thread.ofPlatform().daemon().name("admission@" + options.name()).start(this::endIfRefused);
  }

  /** Name and incarnation. */
  public NodeId id() {
    return parts.system().node();
  }

  /** What it was started with. */
  public NodeOptions options() {
    return options;
  }

  /** Its processes. */
  public ProcessSystem system() {
    return parts.system();
  }

  /** The names of the cluster. */
  public GlobalNames names() {
    return parts.names();
  }

  /** The workers of the cluster. */
  public Fleet fleet() {
    return parts.fleet();
  }

  /** The nodes that it is connected to. */
  public Nodes nodes() {
    return parts.toolbox().nodes();
  }

  /** Functions and processes on a given node. */
  public Rpc rpc() {
    return parts.toolbox().rpc();
  }

  /** The process groups of the cluster. */
  public Groups groups() {
    return parts.toolbox().groups();
  }

  /** Publish and subscribe. */
  public Topics topics() {
    return parts.toolbox().topics();
  }

  /** The locks of the cluster. */
  public Locks locks() {
    return parts.toolbox().locks();
  }

  /** States of workers that could not be merged after a split. */
  public KeptStates keptStates() {
    return parts.served().keptStates();
  }

  /** Who is in the cluster. */
  public Membership membership() {
    return parts.membership();
  }

  /** Its links to other nodes. */
  public Transport transport() {
    return parts.transport();
  }

  /** What operators see. */
  public NodeView view() {
    return view;
  }

  /** Where it gossips, as others are told. */
  public InetSocketAddress gossipAddress() {
    return parts.membership().self().gossipAddress();
  }

  /** Where it takes links from nodes and clients, as others are told. */
  public InetSocketAddress linkAddress() {
    return new InetSocketAddress(
        options.network().listen().advertise(), parts.transport().localAddress().getPort());
  }

  /** Where its Hazelcast member listens for other members. */
  public InetSocketAddress arbiterAddress() {
    return parts.arbiter().address();
  }

  /**
   * Whether everything that the cluster stores has its copies, so that the crash of any one node
   * loses nothing. Asks the other nodes, and waits for them.
   */
  public boolean hasAllCopies() {
    return parts.arbiter().hasAllCopies();
  }

  /** Where operators ask. */
  public InetSocketAddress adminAddress() {
    return new InetSocketAddress(options.network().admin().bind(), admin.port());
  }

  /**
   * Waits until every check of readiness holds.
   *
   * @return whether they did within {@code patience}; false at once if the node has ended
   */
  public boolean awaitReady(Duration patience) throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    while (!view.readiness().ready()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (ended.isDone() || System.nanoTime() - deadline > 0) {
        return false;
      }
      LockSupport.parkNanos(READY_POLL.toNanos());
    }
    return true;
  }

  /**
   * Leaves gracefully: tells the others, hands its workers to them, says goodbye and stops every
   * part. Takes at most as long as {@link NodeOptions} allow. Blocks. Further calls wait for the
   * first one and return the same report.
   */
  public LeaveReport leave() {
    end(
        () -> {
          try {
            drain();
          } finally {
            stop(this::sayGoodbye);
          }
        });
    return ended.join();
  }

  /**
   * Completes when another start of this node's name has taken its place in the cluster, and this
   * node has ended for it; with that start. The node needs no {@link #close} then. It never
   * completes if the node ends otherwise.
   */
  public CompletableFuture<NodeId> replaced() {
    return replaced.copy();
  }

  /**
   * Completes when the other nodes have refused this one before it was ready, because of its
   * certificate for instance, and it has left for that; with the reason. The node needs no {@link
   * #close} then. It never completes if the node ends otherwise.
   */
  public CompletableFuture<String> refused() {
    return refused.copy();
  }

  /** As {@link #leave}. */
  @Override
  public void close() {
    leave();
  }

  /**
   * Stops at once, as a crash would: nobody is told, and the others have to find out. For tests and
   * drills.
   */
  public void crash() {
    end(stops::stopAll);
  }

  /*
   * Nobody is told, and no worker is handed over: the others take what this node says for the past
   * of the start that has its name now.
   */
  private void endReplaced(NodeId by) {
    Runnable steps =
        () -> {
          LOG.error("{}: stopping because {} has taken its place; rename one of them", id(), by);
          stop(() -> {});
        };
    if (end(steps)) {
      replaced.complete(by);
    }
  }

  /* No worker is handed over: there is no link for it. */
  private void endIfRefused() {
    try {
      Admission.awaitRefusal(parts.network(), () -> stopped.get() || view.readiness().ready())
          .ifPresent(this::endRefused);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void endRefused(String reason) {
    Runnable steps =
        () -> {
          LOG.error("{}: stopping because the other nodes refuse this one: {}", id(), reason);
          stop(this::sayGoodbye);
        };
    if (end(steps)) {
      refused.complete(reason);
    }
  }

  /** Ends the node by {@code steps}. Returns false at once if something else has begun to. */
  private boolean end(Runnable steps) {
    if (!stopped.compareAndSet(false, true)) {
      return false;
    }
    long started = System.nanoTime();
    try {
      steps.run();
    } finally {
      var took = Duration.ofNanos(System.nanoTime() - started);
      var drained = parts.fleet().drainProgress();
      ended.complete(new LeaveReport(drained.moved(), drained.ended(), took));
    }
    return true;
  }

  /* Others are told first, so that nobody moves workers here while they go. */
  private void drain() {
    parts.membership().updateMetadata(NodeMetadata::asLeaving);
    parts.served().clients().leave();
    var drained = parts.fleet().drain();
    if (!isDone(drained, options.local().stop().drain())) {
      // The fleet says which workers are left, and why. They still have to store their states.
      parts.fleet().endDrain();
      var _ = isDone(drained, options.local().stop().rest().dividedBy(4));
    }
  }

  private boolean isDone(CompletableFuture<?> drained, Duration patience) {
    try {
      var _ = drained.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      LOG.warn("{}: workers could not be handed over", id(), e.getCause());
    }
    return true;
  }

  /* Processes get half of the time, so that the parts beneath them have some left. */
  private void stop(Runnable betweenProcessesAndParts) {
    var patience = options.local().stop().rest();
    long deadline = System.nanoTime() + patience.toNanos();
    try {
      OrderlyStop.stopRoots(parts.system(), patience.dividedBy(2), locks().holders());
      betweenProcessesAndParts.run();
    } finally {
      stopParts(Duration.ofNanos(deadline - System.nanoTime()));
    }
  }

  /* On a thread of its own, so that a part that hangs does not keep the caller; it ends with the JVM. */
  private void stopParts(Duration patience) {
    var stopping =
        Thread.ofPlatform().daemon().name("stop@" + options.name()).start(stops::stopAll);
    try {
      if (!stopping.join(patience)) {
        LOG.warn("{}: some parts have not stopped in time", id());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void sayGoodbye() {
    parts.arbiter().leave();
    // The others end their links now; dialling them again would look like a return.
    parts.transport().makeNoLinks();
    try {
      if (!parts.membership().leave(GOODBYE)) {
        LOG.warn("{}: the others may not have heard that it leaves", id());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
