package io.roster.testkit.quorum;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.SimFolder;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.testkit.sim.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster for checks of safety. Links and gossip follow each fault after random delays. Nothing
 * relays around a broken link, so gossip is often wrong.
 */
final class QuorumSim extends SimCluster {

  /** Whether all nodes use one name store, which survives any crash. */
  boolean isStoreShared;

  private final Set<Integer> frozen = new HashSet<>();
  private final Route[][] routes;
  private final Map<Integer, Map<ProcessName, StoredName>> stores = new HashMap<>();

  /** One direction between two nodes. */
  private final class Route {
    final SimWire wire = new SimWire(simulation, random);
    int cuts;
    boolean wasOpen;
    final Set<NodeId> linked = new LinkedHashSet<>();
    final Set<NodeId> members = new LinkedHashSet<>();
  }

  /** {@code voters} gives the number of voters that each node is configured with. */
  QuorumSim(Simulation simulation, int size, IntUnaryOperator voters) {
    this(simulation, size, voters, ProtocolLimits.USUAL);
  }

  QuorumSim(Simulation simulation, int size, IntUnaryOperator voters, ProtocolLimits limits) {
    super(simulation, size, voters, limits);
    routes = new Route[size][size];
    for (int i = 0; i < size; i++) {

      for (int j = 0; j < size; j++) {
        routes[i][j] = new Route();
      }
    }
    updateRoutes();
  }

  void crash(int index) {
    nodes.get(index).crash();
    updateRoutes();
  }

  void restart(int index) {
    restart(index, nodes.get(index).voters);
  }

  /** Restarts the node with an empty disk. */
  void wipe(int index) {
    restart(index, nodes.get(index).voters, new SimFolder());
  }

  void restart(int index, Set<NodeName> voters) {
    restart(index, voters, nodes.get(index).disk);
  }

  void restart(int index, Set<NodeName> voters, SimFolder disk) {
    var old = nodes.get(index);
    old.crash();
    var id = new NodeId(old.id.name(), old.id.incarnation() + 1);
    nodes.set(index, new SimQuorumNode(this, id, voters, disk));
    for (int other = 0; other < nodes.size(); other++) {
      routes[index][other].linked.clear();
      routes[index][other].members.clear();
      routes[index][other].wasOpen = false;
      routes[other][index].wasOpen = false;
    }
    updateRoutes();
  }

  /**
   * Cuts the power of these nodes together, in the next sync of one of them or else after 300 ms.
   * Returns the action that restarts them.
   */
  Runnable cutPower(List<SimQuorumNode> which) {
    var victims = new ArrayList<>(which);
    var indexes = which.stream().map(it -> index(it.id)).toList();
    Runnable cut =
        () -> {
          victims.retainAll(nodes);
          victims.forEach(it -> crash(index(it.id)));
          victims.forEach(it -> it.disk.powerCut(random));
          victims.clear();
        };
    victims.forEach(node -> node.log.ifPresent(it -> it.beforeSync = cut));
    after(300, cut);
    return () -> {
      cut.run();
      indexes.forEach(this::restart);
    };
  }

  /** An orderly stop of these nodes. Returns the action that restarts them. */
  Runnable stop(List<SimQuorumNode> which) {
    var indexes = which.stream().map(it -> index(it.id)).toList();
    which.forEach(node -> node.clients.leave(() -> finishStop(node)));
    return () -> indexes.forEach(this::restart);
  }

  private void finishStop(SimQuorumNode node) {
    node.log.ifPresent(_ -> node.leave());
    after(
        600,
        () -> {
          if (nodes.contains(node)) {
            crash(index(node.id));
          }
        });
  }

  /** Drops what {@code from} sends to {@code to}. Returns the action that repairs it. */
  Runnable cut(int from, int to) {
    routes[from][to].cuts++;
    updateRoutes();
    return () -> {
      routes[from][to].cuts--;
      updateRoutes();
    };
  }

  /** Splits the network and the name store. {@code sides} has the side of each node. */
  Runnable split(List<Integer> sides) {
    var repairs = new ArrayList<Runnable>();
    for (int from = 0; from < nodes.size(); from++) {
      for (int to = 0; to < nodes.size(); to++) {
        if (!sides.get(from).equals(sides.get(to))) {
          repairs.add(cut(from, to));
        }
      }
    }
    return () -> repairs.forEach(Runnable::run);
  }

  /**
   * Pauses a node. After a second, the others begin to drop their links and to declare it dead,
   * while its own list of members stays.
   */
  Runnable freeze(int index) {
    var repairs = new ArrayList<>(List.of(nodes.get(index).pause()));
    boolean isNew = frozen.add(index);
    after(
        1_000,
        () -> {
          if (isNew && !repairs.isEmpty()) {
            repairs.add(isolate(index));
          }
        });
    return () -> {
      repairs.reversed().forEach(Runnable::run);
      repairs.clear();
      if (isNew) {
        frozen.remove(index);
      }
    };
  }

  Runnable isolate(int index) {
    return split(IntStream.range(0, nodes.size()).mapToObj(it -> it == index ? 1 : 0).toList());
  }

  Runnable delay(int from, int to, int millis) {
    routes[from][to].wire.delayMillis += millis;
    return () -> routes[from][to].wire.delayMillis -= millis;
  }

  /** Limits each direction of each link. */
  void setBandwidth(long bitsPerSecond) {
    wires().forEach(it -> it.bitsPerSecond = bitsPerSecond);
  }

  /** What all links have carried while they had a bandwidth. */
  long sentBytes() {
    return wires().mapToLong(it -> it.sentBytes).sum();
  }

  SimWire wire(int from, int to) {
    return routes[from][to].wire;
  }

  Stream<SimWire> wires() {
    return Stream.of(routes).flatMap(Stream::of).map(it -> it.wire);
  }

  @Override
  void send(SimQuorumNode sender, NodeId to, IntSupplier bytes, Consumer<SimQuorumNode> deliver) {
    var receiver = nodes.get(index(to));
    var route = routes[index(sender.id)][index(to)];
    if (route.cuts > 0 || !receiver.id.equals(to) || !route.linked.contains(to)) {
      return;
    }
    route.wire.send(bytes, () -> deliver.accept(receiver));
  }

  /** A node uses the store of the first node that it reaches. Stores never merge. */
  @Override
  void submit(SimQuorumNode node, StoreOperation operation, Consumer<StoreAnswer> done) {
    int from = index(node.id);
    int host = 0;
    while (!isStoreShared && host < from && !isOpen(from, host)) {
      host++;
    }
    var records = stores.computeIfAbsent(host, _ -> new HashMap<>());
    var applied = operation.apply(Optional.ofNullable(records.get(operation.name())));
    applied.next().ifPresent(next -> records.put(operation.name(), next));
    var reply = random.nextInt(50) == 0 ? new StoreAnswer.Indeterminate("lost") : applied.answer();
    after(random.nextInt(1, 8), () -> done.accept(reply));
  }

  /** Whether all nodes run, and nothing is cut. */
  boolean isWhole() {
    return nodes.stream().allMatch(SimQuorumNode::isUp)
        && Stream.of(routes).flatMap(Stream::of).allMatch(it -> it.cuts == 0);
  }

  private boolean isOpen(int from, int to) {
    return routes[from][to].cuts + routes[to][from].cuts == 0
        && nodes.get(from).isUp()
        && nodes.get(to).isUp();
  }

  private void updateRoutes() {
    for (int from = 0; from < nodes.size(); from++) {
      for (int to = 0; to < nodes.size(); to++) {
        if (from != to && routes[from][to].wasOpen != isOpen(from, to)) {
          routes[from][to].wasOpen = isOpen(from, to);
          announce(from, to);
        }
      }
    }
  }

  private void announce(int from, int to) {
    var route = routes[from][to];
    int millisMax = route.wasOpen ? 300 : 4_000;
    Consumer<Change> link = change -> nodes.get(from).setLink(change.peer, change.isUp);
    Consumer<Change> member = change -> nodes.get(from).setMember(change.peer, change.isUp);
    after(random.nextInt(millisMax), () -> follow(route, route.linked, nodes.get(to).id, link));
    if (route.wasOpen || !frozen.contains(from)) {
      after(
          random.nextInt(millisMax), () -> follow(route, route.members, nodes.get(to).id, member));
    }
  }

  private record Change(NodeId peer, boolean isUp) {}

  private static void follow(Route route, Set<NodeId> known, NodeId peer, Consumer<Change> tell) {
    for (var old : List.copyOf(known)) {
      if (!route.wasOpen || !old.equals(peer)) {
        known.remove(old);
        tell.accept(new Change(old, false));
      }
    }
    if (route.wasOpen && known.add(peer)) {
      tell.accept(new Change(peer, true));
    }
  }
}
