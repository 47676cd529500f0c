package io.roster.testkit.names;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Simulates the name tables of a cluster. Link and membership events follow each split, heal or
 * crash after random delays.
 */
final class NamesSim {
  final Simulation simulation;
  final SimNameStore store;

  /** The registration that has had each fencing token of each name. */
  final Table<ProcessName, Long, RegistrationId> tokens = HashBasedTable.create();

  double lossRate;
  int messages;

  /** How many messages a link buffers. It drops further ones. */
  int linkCapacity = Integer.MAX_VALUE;

  /** The longest time that the store takes to follow a split or heal. */
  int storeLagMillis;

  /** Whether the test supplies the membership events, from real gossip. */
  boolean usesGossip;

  private final RandomGenerator random;
  private final SimNetwork<NodeId> network;
  private final Function<String, Resolver> resolvers;
  private final Map<String, SimNameNode> nodes = new TreeMap<>();
  private final Map<String, Integer> sides = new HashMap<>();
  private final Set<Route> routes = new LinkedHashSet<>();
  private final Map<Route, Integer> buffered = new HashMap<>();
  private int splits;

  private record Route(SimNameNode from, SimNameNode to) {}

  NamesSim(long seed, Resolver resolver, String... names) {
    this(new Simulation(seed, false), _ -> resolver, names);
  }

  NamesSim(Simulation simulation, Function<String, Resolver> resolvers, String... names) {
    this.simulation = simulation;
    this.resolvers = resolvers;
    random = simulation.fork();
    network =
        new SimNetwork<>(
            simulation, new LinkQuality(Duration.ofMillis(1), Duration.ofMillis(7), 0, 0, 1));
    store = new SimNameStore(this);
    for (var name : names) {
      start(name, 1);
    }
  }

  SimNameNode on(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  /** The latest incarnation of each node, including crashed ones. */
  List<SimNameNode> nodes() {
    return List.copyOf(nodes.values());
  }

  Collection<List<String>> sides() {
    return nodes.keySet().stream().collect(Collectors.groupingBy(this::side)).values();
  }

  boolean isSameSide(String one, String other) {
    return side(one) == side(other);
  }

  void start(String name, long incarnation) {
    var id = new NodeId(new NodeName(name), incarnation);
    if (nodes.put(name, new SimNameNode(this, id, resolvers.apply(name))) == null) {
      store.regroup(sides());
    }
    updateRoutes();
  }

  void crash(String name) {
    on(name).scheduler.crash();
    updateRoutes();
    updateStore();
  }

  /** Moves the nodes to a new side of the network. */
  void split(Collection<String> names) {
    splits++;
    names.forEach(name -> sides.put(name, splits));
    updateRoutes();
    updateStore();
  }

  void heal() {
    split(nodes.keySet());
  }

  /** Breaks or restores one link without changing the membership. */
  void setLink(String one, String other, boolean isUp) {
    on(one).setLink(on(other).id, isUp);
    on(other).setLink(on(one).id, isUp);
  }

  void after(long millis, Runnable action) {
    simulation.after(Duration.ofMillis(millis), action);
  }

  void runFor(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  /** Returns the elapsed milliseconds. */
  long runUntil(String goal, BooleanSupplier reached) {
    return simulation.runUntil(goal, Duration.ofSeconds(30), reached).toMillis();
  }

  void send(SimNameNode from, NodeId to, NamesMessage message) {
    messages++;
    var route = new Route(from, on(to.name().value()));
    if (!from.linked.contains(to)
        || buffered.getOrDefault(route, 0) >= linkCapacity
        || random.nextDouble() < lossRate) {
      return;
    }
    buffered.merge(route, 1, Integer::sum);
    Runnable deliver =
        () -> {
          buffered.merge(route, -1, Integer::sum);
          if (isOpen(route)) {
            route.to.send(new NamesInput.Received(from.id, message));
          }
        };
    network.connected(from.id, to, Duration.ZERO, deliver, () -> {});
  }

  private int side(String node) {
    return sides.getOrDefault(node, 0);
  }

  private boolean isOpen(Route route) {
    return route.from.isUp() && route.to.isUp() && isSameSide(route.from.name(), route.to.name());
  }

  private void updateStore() {
    after(
        random.nextInt(storeLagMillis + 1),
        () -> {
          store.regroup(sides());
          after(
              1_500,
              () -> nodes().forEach(node -> node.send(new NamesInput.StoreRepaired(_ -> true))));
        });
  }

  private void updateRoutes() {
    for (var route : List.copyOf(routes)) {
      if (!isOpen(route)) {
        routes.remove(route);
        route.from.linked.remove(route.to.id);
        announce(route, false);
      }
    }
    for (var from : nodes.values()) {
      for (var to : nodes.values()) {
        var route = new Route(from, to);
        if (from != to && isOpen(route) && routes.add(route)) {
          announce(route, true);
        }
      }
    }
  }

  /** The link and the membership change in any order, and at different times on the two nodes. */
  private void announce(Route route, boolean isUp) {
    var peer = route.to.id;
    after(
        random.nextInt(usesGossip && !isUp ? 5_000 : 300),
        () -> {
          if (isOpen(route) == isUp) {
            route.from.setLink(peer, isUp);
          }
        });
    after(
        isUp ? random.nextInt(300) : random.nextInt(300, 1_800),
        () -> {
          if (!usesGossip && isOpen(route) == isUp) {
            route.from.send(isUp ? new NamesInput.MemberUp(peer) : new NamesInput.MemberDown(peer));
          }
        });
  }
}
