package io.roster.testkit.shards;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.roster.core.identity.NodeId;
import io.roster.junit.internal.LocalPartitions;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.memory.Eras;
import io.roster.node.fleet.internal.memory.Keys;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** One node's part in the memory store. The nodes of a side share their partitions. */
final class SimMemory implements MemoryPartitions, Eras.Disk {

  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(2);

  final MemoryStore store;

  private final SimShardNode node;
  private LocalPartitions partitions;
  int merges;
  private int lost;

  /** Joins a node, or founds a store. */
  SimMemory(SimShardNode node) {
    this.node = node;
    store = new MemoryStore(this, () -> node.directory.all());
    store.census.eras.keepOn(this);
    List<SimShardNode> others =
        node.world.nodes().stream()
            .filter(it -> it.side == 0 || !node.world.startsOnFirstSide)
            .toList();
    if (others.isEmpty()) {
      partitions = new LocalPartitions();
    } else {
      SimShardNode seed =
          others.get(node.world.plan.isExclusive() ? node.world.random.nextInt(others.size()) : 0);
      var _ = seed.query(WorkerStore::headers); // a new node waits until lost partitions are marked
      partitions = seed.memory().partitions;
      node.side = seed.side;
    }
    keepSurveying();
  }

  private void keepSurveying() {
    survey();
    node.world.simulation.after(SURVEY_INTERVAL, () -> node.run(this::keepSurveying));
  }

  void survey() {
    int before = lost;
    try {
      lost = store.census.survey(node.nowMicros()).lost();
    } catch (StoreException e) {
      throw new AssertionError(e);
    }
    if (lost > before) {
      node.shards.all().forEach(shard -> shard.activations().forEach(Activation::check));
    }
  }

  boolean isSharedWith(SimShardNode other) {
    return partitions.equals(other.memory().partitions);
  }

  /** Loses all copies of a shard on this side. */
  void lose(ShardId shard) {
    partitions.lose(partition -> partition == Keys.partition(shard));
  }

  /** Gives each side of the network its own partitions. */
  static void split(List<SimShardNode> nodes) {
    for (List<SimShardNode> sharing : groups(nodes, it -> it.memory().partitions)) {
      for (List<SimShardNode> side : groups(sharing, it -> it.side)) {
        if (!side.contains(sharing.getFirst())) {
          LocalPartitions copy = side.getFirst().memory().partitions.split();
          side.forEach(node -> node.memory().partitions = copy);
        }
      }
    }
  }

  /** Among nodes that reach each other, the smaller groups join the largest. */
  static void merge(List<SimShardNode> nodes) {
    for (List<SimShardNode> side : groups(nodes, it -> it.side)) {
      var groups = groups(side, it -> it.memory().partitions);
      SimMemory largest =
          Collections.max(groups, Comparator.comparingInt(List::size)).getFirst().memory();
      groups.stream()
          .filter(group -> !largest.isSharedWith(group.getFirst()))
          .forEach(largest::takeIn);
    }
  }

  private void takeIn(List<SimShardNode> group) {
    node.world.simulation.note(() -> "the store of %s joins that of %s".formatted(group, node));
    SimShardNode first = group.getFirst();
    partitions.join(first.memory().partitions, first.id.name(), node.nowMicros());
    for (SimShardNode returning : group) {
      returning.memory().partitions = partitions;
      returning.memory().merges++;
    }
  }

  private static Collection<List<SimShardNode>> groups(
      List<SimShardNode> nodes, Function<SimShardNode, Object> key) {
    return nodes.stream().collect(groupingBy(key, LinkedHashMap::new, toList())).values();
  }

  @Override
  public Optional<Eras.Known> read() {
    return Optional.ofNullable(node.world.savedEras.get(node.id.name()));
  }

  @Override
  public boolean save(Eras.Known era) {
    if (!node.world.areDisksBlocked) {
      node.world.savedEras.put(node.id.name(), era);
    }
    return read().equals(Optional.of(era));
  }

  @Override
  public void submit(Request request, Consumer<MemoryOutcome> done) {
    node.world.later(0, () -> done.accept(call(List.of(request)).getFirst()));
  }

  @Override
  public List<MemoryOutcome> call(List<Request> requests) {
    return requests.stream().map(request -> partitions.run(request, node.nowMicros())).toList();
  }

  @Override
  public NodeTable.Side side() {
    LinkedHashSet<NodeId> nodes =
        node.up.stream()
            .filter(id -> isSharedWith(node.world.node(id)))
            .collect(toCollection(LinkedHashSet::new));
    nodes.add(node.id);
    return new NodeTable.Side(merges, nodes);
  }

  @Override
  public Set<String> outsiders() {
    return node.world.nodes().stream()
        .filter(it -> !it.equals(node) && isSharedWith(it) && !node.up.contains(it.id))
        .map(it -> it.id.toString())
        .collect(toSet());
  }

  @Override
  public boolean isFounder() {
    return true;
  }

  @Override
  public long localBytes() {
    return 0;
  }

  @Override
  public long bytesMax() {
    return Long.MAX_VALUE;
  }
}
