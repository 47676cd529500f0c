package io.roster.node.internal;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.entry.ClientAcceptor;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.net.internal.remote.RemoteSignals;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.nodes.Nodes;
import io.roster.net.rpc.Rpc;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.Transport;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.FleetOptions;
import io.roster.node.fleet.internal.FleetPorts;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.node.fleet.internal.side.SeedSearch;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.leases.internal.ClientRegistrySession;
import io.roster.node.leases.internal.OwnSession;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.locks.Locks;
import io.roster.node.locks.internal.LockHolders;
import io.roster.node.locks.internal.LockSide;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.internal.engine.LeasedNames;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.TableEngine;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.Tenure;
import io.roster.node.raftregistry.internal.handover.Handover;
import io.roster.node.toolbox.Toolbox;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** What applications use of a node. It is the same in production and in a test cluster. */
public record NodeServices(
    NodePorts ports,
    SeedSearch seeds,
    ByteBudget budget,
    TopicListeners listeners,
    MessageTypes types,
    GlobalNames names,
    Handover handover,
    Toolbox toolbox,
    NodeFleet fleet,
    NodeMeters meters,
    Tenure quorum,
    Replica replica,
    LockHolders locks,
    RegistryService registry,
    OwnSession ownSession) {

  /** Starts remote signals, names, the toolbox and workers, on a transport without links. */
  public static NodeServices start(
      NodePorts ports, ModuleSetup modules, NodeOptions options, StopStack stops) {
    ProcessSystem system = ports.system();
    Transport transport = ports.transport();
    if (!modules.jobTypes().isEmpty()) {
      modules.addInternalMessages(JobMessage.ALIAS, JobMessage.class);
    }
    MessageTypes types = modules.messageTypes();
    var quorum = Tenure.create(system, options.quorumVoters());
    NodeCondition.of(system).requireMajority(() -> Majority.of(system).isHeld());
    Majority.start(system, transport, options.dataDirectory());
    var budget = ByteBudget.of(system);
    RemoteSignals.connect(system, budget, transport, types);

    var context =
        new NamesContext(system, transport, ports.beforeMonitors(), options.names().resolver());
    options
        .dataDirectory()
        .map(context::keepTokensIn)
        .ifPresent(file -> stops.push("tokens", file));
    var lockSide = LockSide.of(system);
    if (options.hasLocksOnEverySide()) {
      lockSide.allowEverySide();
    }
    context.table.followMajority(lockSide);
    var tableEngine = new TableEngine(context, ports.names());
    boolean hasSeeds = GossipSetup.hasSeeds(options);
    var seeds = new SeedSearch(hasSeeds, system.ticker().nowNanos());
    var setup = new Handover.Setup(options, ports.logFolder(), () -> awaitsLinks(ports, seeds));
    var handover = new Handover(context, tableEngine, setup);
    var names =
        stops.push("names", GlobalNames.start(context, tableEngine, handover, options.names()));
    handover.onLogWithoutMove(version -> version.raiseIfNew(ports.membership()::members));

    var toolbox =
        new Toolbox(
            Nodes.start(system, transport, ports.network()),
            Rpc.serve(system, types, modules.exports()),
            Groups.start(system, transport),
            Topics.start(system, transport, types),
            new Locks(system, names));
    var _ = system.extension(Toolbox.class, () -> toolbox);
    var listeners = stops.push("callbacks", TopicListeners.of(system));

    var meters = new NodeMeters(system.node().name().value());
    var messages = new MessageCodec(types, system);
    Replica replica = context.replica;
    var fleetPorts =
        new FleetPorts(
            system,
            budget,
            transport,
            ports.network(),
            ports.membership(),
            ports.beforeMonitors(),
            names,
            replica.workers,
            toolbox.topics(),
            PublicationTap.of(system),
            messages,
            meters,
            quorum,
            ports.provided(),
            ports.clock());

    var settings =
        new FleetOptions(
            FleetOptions.START_TIMEOUT,
            options.dataDirectory(),
            options.messageBytesMax(),
            options.drainTimeout(),
            options.hasStore(),
            hasSeeds,
            options.limits().processesMax());
    NodeFleet fleet = stops.push("workers", NodeFleet.start(fleetPorts, ports.storage(), settings));
    replica.workers.reserve(fleet.refs()::isWorker);
    // First, because a worker may start a job at once.
    modules.jobTypes().forEach(fleet::register);
    modules.workerTypes().forEach(fleet::register);
    var registryPorts =
        new RegistryService.Ports(
            system,
            transport,
            ports.membership(),
            names,
            LeasedNames.of(system),
            handover,
            handover::startLeases,
            quorum,
            toolbox.groups(),
            budget,
            options.longestLease());
    var registry =
        stops.push("registry", RegistryService.start(registryPorts, fleet.refs()::isWorker));
    var own = stops.push("own session", new OwnSession(system, registry));
    var locks = LockHolders.of(system);
    return new NodeServices(
        ports, seeds, budget, listeners, types, names, handover, toolbox, fleet, meters, quorum,
        replica, locks, registry, own);
  }

  private static boolean awaitsLinks(NodePorts ports, SeedSearch seeds) {
    ProcessSystem system = ports.system();
    return seeds.isWaiting(ports.membership(), system.ticker().nowNanos())
        || ports.membership().members().stream()
            .filter(it -> it.isUp() && !it.id().equals(system.node()))
            .anyMatch(it -> !ports.transport().isLinked(it.id()));
  }

  /** Serves the clients at {@code port}. {@code timers} end the polls of their watches. */
  public ClientAcceptor acceptClients(ClientPort port, List<String> ownable, Timers timers) {
    var clients =
        new ClientAcceptor(
            ports.system(),
            listeners,
            types,
            new WorkerResolver(registry.directory(), fleet.refs(), fleet.search()),
            client ->
                new ClientRegistrySession(
                    registry, ownable, timers, client.address(), client::isSilent));
    clients.serve(port);
    return clients;
  }

  /** The current process or thread, and the top-level processes that wait for it. */
  public Set<?> callers() {
    return Sets.<Object>union(OrderlyStop.callers(ports.system()), Set.of(locks.currentOwner()));
  }

  /**
   * Moves the leases of clients, stops the application's processes and ends its locks, without
   * waiting for {@code callers}. Blocks for at most {@code timeout}.
   */
  public void stopProcesses(Duration timeout, Set<?> callers) {
    var spent = Stopwatch.createStarted();
    try (locks) {
      if (!locks.isClosed()) { // otherwise the stop must look like a crash
        registry().leave(timeout.dividedBy(2));
      }
      // Before the servers stop, because code under a lock may need them.
      locks.awaitBusy(OrderlyStop.mostOf(timeout.minus(spent.elapsed())), callers);
      Pid parts = Part.supervisor(ports.system());
      OrderlyStop.stopRoots(
          ports.system(),
          timeout.minus(spent.elapsed()),
          root -> root.equals(parts) || callers.contains(root) || locks.isHolder(root));
      locks.awaitAll(timeout.minus(spent.elapsed()), callers);
    }
  }
}
