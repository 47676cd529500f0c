package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.WorkerNames;
import io.roster.worker.WorkerType;
import java.util.Optional;

/** Finds the shard and the process of a worker's name, in local memory. Thread-safe. */
record ShardAddresses(
    WorkerRuntime runtime,
    ShardNode node,
    WorkerNames names,
    int shardsPerType,
    Optional<Upgrade> upgrade) {

  ShardId shardOf(String type, ProcessName worker) {
    return ShardId.of(type, worker, shardsPerType);
  }

  /** Empty unless this node knows the name as a worker's. A declared worker goes before an id. */
  Optional<ShardId> shardOf(ProcessName name) {
    Optional<ShardId> ofOldNodes =
        upgrade.filter(Upgrade::isActive).flatMap(it -> it.workers.shardOf(name));
    if (ofOldNodes.isPresent()) {
      return ofOldNodes;
    }
    ShardId declared = ShardId.declared(name);
    if (node.directory.find(declared).isPresent()) {
      return Optional.of(declared);
    }
    int slash = name.value().indexOf('/');
    if (slash < 1 || slash + 1 == name.value().length()) {
      return Optional.empty();
    }
    ShardId shard = shardOf(name.value().substring(0, slash), name);
    WorkerType<?, ?, ?> type = runtime.types.get(shard.name());
    // A node without the type's module forwards the messages of clients too.
    return (type != null && type.isPerId()) || node.directory.find(shard).isPresent()
        ? Optional.of(shard)
        : Optional.empty();
  }

  /** The pid of no process if this node knows none. */
  Pid processOf(ProcessName worker) {
    return names.whereis(worker).orElseGet(() -> Pid.outside(runtime.system.node()));
  }

  /** Empty unless the worker runs on this node. */
  Optional<Slot> slotOf(ProcessName worker) {
    return shardOf(worker).flatMap(node::find).flatMap(shard -> shard.find(worker));
  }

  /** Then a fenced name is that of a worker on an old node. */
  private boolean isUpgrading() {
    return upgrade.filter(Upgrade::isActive).isPresent();
  }

  /** The owner of a name, if that is no worker. */
  Optional<Pid> otherOwner(ProcessName name) {
    Optional<Pid> owner = runtime.ports.names().whereis(name);
    return owner.isEmpty() || owner.equals(names.whereis(name))
        ? Optional.empty()
        : runtime
            .ports
            .names()
            .claim(name)
            .filter(it -> !WorkerNames.isWorker(it) && !(isUpgrading() && it.isFenced()))
            .map(Claim::owner);
  }
}
