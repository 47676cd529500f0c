package io.roster.junit;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Tracing;
import io.roster.net.internal.entry.ClientAcceptor;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.FleetStorage;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.internal.NodePorts;
import io.roster.node.internal.NodeServices;
import io.roster.node.internal.StopStack;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.protocol.MajorityInput;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One incarnation of a node, with its in-memory ports. */
final class TestNode {

  enum State {
    RUNNING,
    PAUSED,
    KILLED,
    LEFT
  }

  final NodeId id;
  final NodeOptions options;
  final ClusterLoop.Inbox inbox;
  final ProcessSystem system;
  final MemberView view;
  final StoreAccess stores;
  final TestClientPort clientPort;

  /** Changed on the loop. */
  volatile State state = State.RUNNING;

  private final StopStack stops = new StopStack();
  private List<Pid> suspended = List.of();
  private Optional<ClientAcceptor> acceptor = Optional.empty();

  TestNode(
      NodeOptions options, long incarnation, ClusterLoop loop, Topology topology, Tracing tracing) {
    this.options = options.hasStore() ? options : options.withStore("memory");
    id = new NodeId(options.name(), incarnation);
    inbox = loop.new Inbox();
    system =
        ProcessSystem.builder(id)
            .limits(options.limits())
            .tracing(tracing)
            .ticker(loop.testTime)
            .timers((delay, action) -> loop.testTime.after(delay, () -> inbox.execute(action)))
            .build();
    var _ = system.extension(Part.Schedulers.class, () -> inbox::forPart);
    var metadata =
        NodeMetadata.PLAIN
            .withArbiterReady(true)
            .withWeight(options.weight())
            .withRoles(options.roles())
            .withProtocols(new ProtocolVersions(ClusterFeature.OLDEST, ClusterFeature.NEWEST));
    var noPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var self = new Member(id, noPort, MemberState.ALIVE, 0, metadata);
    view = new MemberView(self, inbox, topology::update);
    stores = new StoreAccess(inbox, topology.firstSide(), view);
    clientPort = new TestClientPort(id, inbox, loop);
  }

  NodeName name() {
    return id.name();
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  boolean reaches(TestNode other) {
    return isRunning() && other.isRunning() && stores.side.equals(other.stores.side);
  }

  NodeServices start(
      ModuleSetup modules,
      Topology topology,
      TestClock clock,
      Optional<Database> database,
      LogFolder disk) {
    database.ifPresent(opened -> stops.push("store", opened));
    Map<Class<?>, Object> provided =
        Map.copyOf(Maps.transformValues(modules.provided(), clock::replaceSystemClock));
    var ports =
        new NodePorts(
            system,
            topology.transportOf(this),
            topology.networkOf(this),
            view,
            view,
            stores,
            provided,
            clock,
            new FleetStorage(database, stores, _ -> inbox, Optional.empty()),
            Optional.of(disk));
    var services = NodeServices.start(ports, modules, options, stops);
    var clients = services.acceptClients(clientPort, options.clientOwns(), inbox);
    services.fleet().admin().standingWatch().whileOutside(_ -> clients.sendAway(List.of()));
    acceptor = Optional.of(clients);
    view.onStarted(system);
    return services;
  }

  /** The node has met all others that it can reach, and may begin a majority list. */
  void endSearch() {
    var up = view.members().stream().filter(Member::isUp).map(Member::id).collect(toSet());
    Majority.of(system).found(new MajorityInput.Seeds(true, List.of(), up));
  }

  /** Asks the clients to move, and accepts no more. Their requests still get replies. */
  void dismissClients() {
    var _ = acceptor.orElseThrow().leave();
  }

  /** Leaves out processes that the test has suspended, so that they stay so. */
  void suspendProcesses() {
    suspended =
        system.processes().stream()
            .flatMap(pid -> system.info(pid).stream())
            .filter(info -> info.status() != ProcessInfo.Status.SUSPENDED)
            .map(ProcessInfo::pid)
            .toList();
    suspended.forEach(system::suspend);
  }

  void resumeProcesses() {
    suspended.forEach(system::resume);
  }

  /** Kills the processes first, so that none of them runs {@code terminate}. */
  void stop() {
    inbox.close();
    system.close();
    stops.stopAll();
  }
}
