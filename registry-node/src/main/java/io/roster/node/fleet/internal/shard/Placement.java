package io.roster.node.fleet.internal.shard;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where shards should run: on the ring of the nodes whose code is new enough for the shard's
 * states, or else on that of the nodes with the newest code. Confined to its node's thread, except
 * for {@link #place}.
 */
public final class Placement {

  /** What gossip says about a node that is up. */
  public record Node(NodeId id, int weight, boolean isLeaving, boolean isSuspect) {}

  private static final ShardMessage.Types NO_TYPES =
      new ShardMessage.Types(Set.of(), Set.of(), Map.of());

  private final NodeId self;
  private final int shardsPerType;
  private final Function<Map<NodeName, Integer>, Ring> ringOf;
  private final Map<NodeId, Node> nodes = new ConcurrentHashMap<>();

  /** The types that each node can run. They may arrive before gossip reports the node. */
  private final Map<NodeId, ShardMessage.Types> types = new HashMap<>();

  private Set<NodeId> side = Set.of();
  private Set<NodeId> exclusiveSide = Set.of();
  private Set<NodeName> aside = Set.of();
  private volatile Set<String> exclusive = Set.of();

  private record Candidates(Map<NodeName, Node> nodes, Ring ring) {}

  /** For version 1 and each node's version of a type: the nodes with at least that version. */
  private volatile Map<String, NavigableMap<Integer, Candidates>> byType = Map.of();

  /** The shards whose states may have a version above 1. See {@link ShardVersions}. */
  private final Map<ShardId, Integer> versions = new ConcurrentHashMap<>();

  public Placement(NodeId self, int shardsPerType, Function<Map<NodeName, Integer>, Ring> ringOf) {
    this.self = self;
    this.shardsPerType = shardsPerType;
    this.ringOf = ringOf;
  }

  public int shardsPerType() {
    return shardsPerType;
  }

  /** The shard of an id. Thread-safe. */
  public ShardId shardOf(String type, ProcessName worker) {
    return ShardId.of(type, worker, shardsPerType);
  }

  /** Whether the ring assigns a shard of ids to this node. Thread-safe. */
  public boolean belongsHere(ShardId shard) {
    return place(shard.name(), shard).equals(Optional.of(self));
  }

  /** Empty if no node can run the shard. */
  public Optional<NodeId> place(String type, ShardId shard) {
    NavigableMap<Integer, Candidates> rings = byType.get(type);
    if (rings == null) {
      return Optional.empty();
    }
    Candidates readers =
        requireNonNullElse(rings.ceilingEntry(versionOf(shard)), rings.lastEntry()).getValue();
    return readers.ring.owner(shard.key()).map(readers.nodes::get).map(Node::id);
  }

  /** The types that some node can run. Thread-safe. */
  public Set<String> types() {
    return byType.keySet();
  }

  /**
   * Whether the type has a state that cannot be merged: by this node's code if it runs the type,
   * and otherwise by that of any node. Thread-safe.
   */
  public boolean isExclusive(String type) {
    return exclusive.contains(type);
  }

  /** Thread-safe. */
  public boolean hasExclusiveTypes() {
    return !exclusive.isEmpty();
  }

  /** The nodes on the rings of a type. */
  public List<NodeId> nodesOf(String type) {
    return nodesByRing(type).flatMap(it -> it.values().stream()).map(Node::id).distinct().toList();
  }

  /** Whether the place of a shard of this type depends on the shard's version. */
  boolean isMixed(String type) {
    return nodesByRing(type).distinct().count() > 1;
  }

  private Stream<Map<NodeName, Node>> nodesByRing(String type) {
    NavigableMap<Integer, Candidates> rings = byType.get(type);
    return rings == null ? Stream.empty() : rings.values().stream().map(Candidates::nodes);
  }

  /** The highest version that the states in a shard may have. Thread-safe. */
  int versionOf(ShardId shard) {
    return versions.getOrDefault(shard, 1);
  }

  /** Returns whether the shard had a lower one. */
  boolean raiseVersion(ShardId shard, int version) {
    boolean isHigher = version > versionOf(shard);
    if (isHigher) {
      versions.put(shard, version);
    }
    return isHigher;
  }

  /** Whether any node or shard has a version above 1. */
  boolean hasVersions() {
    return !versions.isEmpty()
        || types.values().stream()
            .flatMap(it -> it.versions().values().stream())
            .anyMatch(version -> version > 1);
  }

  void forgetVersion(ShardId shard) {
    versions.remove(shard);
  }

  /** The version of a node's code for a type; 1 if it has not said, like a node of release 7. */
  int versionOn(NodeId node, String type) {
    return announced(node).versions().getOrDefault(type, 1);
  }

  /** Also true for a node that is leaving. Thread-safe. */
  public boolean isUp(NodeId node) {
    return nodes.containsKey(node);
  }

  boolean isAside(NodeId node) {
    return aside.contains(node.name());
  }

  Set<String> typesOf(NodeId node) {
    return announced(node).aliases();
  }

  ShardMessage.Types announced(NodeId node) {
    return types.getOrDefault(node, NO_TYPES);
  }

  /** Whether the nodes of the side that are up have all said what they can run. */
  boolean isComplete() {
    return side.stream()
        .filter(node -> !aside.contains(node.name()))
        .allMatch(node -> !nodes.containsKey(node) || types.containsKey(node));
  }

  boolean hasSuspect() {
    return nodes.values().stream().anyMatch(it -> it.isSuspect && !aside.contains(it.id.name()));
  }

  boolean isSuspect(NodeId node) {
    Node known = nodes.get(node);
    return known != null && known.isSuspect;
  }

  boolean isLeaving(NodeId node) {
    Node known = nodes.get(node);
    return known != null && known.isLeaving;
  }

  // These return whether a ring has changed.

  boolean onUp(Node node) {
    return !node.equals(nodes.put(node.id, node)) && update();
  }

  /** Keeps its types: it may return on a link that has not closed. */
  boolean onDown(NodeId node) {
    nodes.remove(node);
    types.keySet().removeIf(known -> known.name().equals(node.name()) && known.compareTo(node) < 0);
    return update();
  }

  boolean onTypes(NodeId node, ShardMessage.Types runnable) {
    types.put(node, runnable);
    ShardMessage.Types own = announced(self);
    exclusive =
        types.values().stream()
            .flatMap(it -> it.exclusive().stream())
            .filter(type -> !own.aliases().contains(type) || own.exclusive().contains(type))
            .collect(Collectors.toUnmodifiableSet());
    return update();
  }

  boolean onSide(Set<NodeId> working, Set<NodeId> ofExclusive) {
    side = working;
    exclusiveSide = ofExclusive;
    return update();
  }

  /** These nodes are on the rings only of the types and versions that no other node can run. */
  boolean onAside(Set<NodeName> sick) {
    aside = sick;
    return update();
  }

  private boolean update() {
    var able = new HashMap<String, Map<NodeName, Node>>();
    for (NodeId id : side) {
      Node node = nodes.get(id);
      if (node != null && !node.isLeaving && node.weight > 0) {
        var plain = new Node(id, node.weight, false, false);
        for (String type : typesOf(id)) {
          Map<NodeName, Node> among = able.computeIfAbsent(type, _ -> new HashMap<>());
          if (!isExclusive(type) || exclusiveSide.contains(id)) {
            among.put(id.name(), plain);
          }
        }
      }
    }
    var readers = new HashMap<>(Maps.transformEntries(able, this::byVersion));
    if (readers.equals(
        Maps.transformValues(byType, it -> Maps.transformValues(it, Candidates::nodes)))) {
      return false;
    }
    var rings = new HashMap<Map<NodeName, Node>, Candidates>();
    var next = new HashMap<String, NavigableMap<Integer, Candidates>>();
    readers.forEach(
        (type, byVersion) ->
            next.put(
                type,
                new TreeMap<>(
                    Maps.transformValues(
                        byVersion, among -> rings.computeIfAbsent(among, this::candidates)))));
    byType = next;
    return true;
  }

  private Map<Integer, Map<NodeName, Node>> byVersion(String type, Map<NodeName, Node> able) {
    var known = new HashSet<>(Set.of(1));
    // A node of release 7 does not say what it reads, and places all shards on one ring.
    if (able.values().stream().allMatch(node -> announced(node.id).versions().containsKey(type))) {
      able.values().forEach(node -> known.add(versionOn(node.id, type)));
    }
    return Maps.toMap(
        known,
        version -> {
          var among = new HashMap<>(able);
          among.values().removeIf(node -> versionOn(node.id, type) < version);
          if (!aside.containsAll(among.keySet())) {
            among.keySet().removeAll(aside);
          }
          return among;
        });
  }

  private Candidates candidates(Map<NodeName, Node> among) {
    return new Candidates(
        among, ringOf.apply(Map.copyOf(Maps.transformValues(among, Node::weight))));
  }
}
