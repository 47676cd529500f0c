package io.roster.node.fleet.internal.query;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists the workers in the store, on the caller's thread. Thread-safe. */
public record StoredWorkers(
    StoreReader reader,
    Directory directory,
    Placement placement,
    ShardAddresses addresses,
    WorkerNames names) {

  public boolean isDesired(ProcessName name) {
    ShardId shard = addresses.shardOf(name).orElse(null);
    return shard != null
        && (shard.isDeclared()
            || names.whereis(name).isPresent()
            || reader.readIfJoined(store -> store.exists(shard.name(), name), false));
  }

  public Optional<NodeName> placeOf(ProcessName name) {
    return addresses.shardOf(name).flatMap(this::placeOf);
  }

  private Optional<NodeName> placeOf(ShardId shard) {
    return directory.typeOf(shard).flatMap(type -> placement.place(type, shard)).map(NodeId::name);
  }

  public List<WorkerView> all() {
    var all = new ArrayList<WorkerView>();
    for (String after = ""; ; after = all.getLast().name().value()) {
      List<WorkerView> page = page(after, WorkerSearch.PAGE_MAX);
      all.addAll(page);
      if (page.size() < WorkerSearch.PAGE_MAX) {
        all.sort(Comparator.comparing(WorkerView::name));
        return all;
      }
    }
  }

  public List<WorkerView> page(String after, int limit) {
    WorkerSearch.checkLimit(limit);
    var page = new TreeMap<String, WorkerView>(Directory.BY_BYTES);
    Map<String, Long> counts = reader.readIfJoined(WorkerStore::counts, Map.of());
    for (String type : counts.keySet()) {
      for (var row : living(type, after, limit)) {
        page.put(row.name().value(), viewOfId(type, row.name(), row.generation()));
      }
    }
    declared(directory.declaredAfter(after, limit))
        .forEach(worker -> page.put(worker.name().value(), worker));
    return page.values().stream().limit(limit).toList();
  }

  /**
   * Reads on past deleted workers, until it has at least {@code limit} others or there are none.
   */
  private List<WorkerStore.Listed> living(String type, String after, int limit) {
    var living = new ArrayList<WorkerStore.Listed>();
    String last = after;
    for (int size = limit; ; size = Math.max(limit, WorkerStore.BATCH_MAX)) {
      List<WorkerStore.Listed> rows = scan(type, last, size);
      rows.stream().filter(row -> !row.isDeleted()).forEach(living::add);
      if (rows.size() < size || living.size() >= limit) {
        return living;
      }
      last = rows.getLast().name().value();
    }
  }

  private List<WorkerStore.Listed> scan(String type, String after, int limit) {
    return reader.read(store -> store.scan(type, after, limit), List.of());
  }

  /** The declared workers and the wanted ids that run, in any order. Does not read the store. */
  public List<WorkerView> active(Predicate<ProcessName> isWantedId) {
    var all = new ArrayList<>(declared(directory.all()).toList());
    names
        .names()
        .filter(isWantedId)
        .filter(name -> directory.find(ShardId.declared(name)).isEmpty())
        .forEach(
            name ->
                addresses
                    .shardOf(name)
                    .map(shard -> viewOfId(shard.name(), name, 0))
                    .filter(view -> !view.isIdle())
                    .ifPresent(all::add));
    return all;
  }

  private Stream<WorkerView> declared(Collection<Ownership> ownerships) {
    return ownerships.stream()
        .filter(ownership -> ownership.shard().isDeclared())
        .map(
            ownership -> {
              ProcessName name = ownership.shard().key();
              boolean isLost = names.isUnreachable(name);
              Optional<Pid> pid = names.whereis(name).filter(_ -> !isLost);
              return new WorkerView(
                  name,
                  ownership.type(),
                  ownership.generation(),
                  pid,
                  placeOf(ownership.shard()),
                  isLost,
                  false);
            });
  }

  private WorkerView viewOfId(String type, ProcessName name, long generation) {
    Optional<Pid> pid = names.whereis(name);
    return new WorkerView(
        name, type, generation, pid, placeOf(addresses.shardOf(type, name)), false, pid.isEmpty());
  }
}
