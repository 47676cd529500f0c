package io.roster.node.fleet.internal.host.routing;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.worker.WorkerType;
import java.util.Optional;

/** Finds the shard and the process of a worker's name, in local memory. Thread-safe. */
public record ShardAddresses(
    Directory directory,
    Placement placement,
    LocalShards shards,
    WorkerTypes types,
    WorkerNames names,
    GlobalNames global) {

  public ShardId shardOf(String type, ProcessName worker) {
    return placement.shardOf(type, worker);
  }

  /** Empty unless this node knows the name as a worker's. A declared worker goes before an id. */
  public Optional<ShardId> shardOf(ProcessName name) {
    ShardId declared = ShardId.declared(name);
    if (directory.find(declared).isPresent()) {
      return Optional.of(declared);
    }
    int slash = name.value().indexOf('/');
    if (slash < 1 || slash + 1 == name.value().length()) {
      return Optional.empty();
    }
    ShardId shard = shardOf(name.value().substring(0, slash), name);
    WorkerType<?, ?, ?> type = types.get(shard.name());
    // A node without the type's module forwards the messages of clients too.
    return (type != null && type.isPerId()) || directory.find(shard).isPresent()
        ? Optional.of(shard)
        : Optional.empty();
  }

  public Envelopes.Address of(Addressee to) {
    var name = new ProcessName(to.worker());
    return to.declaredType().isEmpty()
        ? ofId(name)
        : new Envelopes.Address(ShardId.declared(name), name, to.declaredType());
  }

  /** The name begins with the alias of its type and a slash. */
  public Envelopes.Address ofId(ProcessName name) {
    String type = name.value().substring(0, name.value().indexOf('/'));
    return new Envelopes.Address(shardOf(type, name), name, "");
  }

  /** False for a declared worker that this node does not know with that type. */
  boolean exists(Envelopes.Address to) {
    return !to.shard().isDeclared() || directory.find(to.shard()).filter(to::accepts).isPresent();
  }

  /** Empty unless the worker runs on this node. */
  public Optional<Activation> activationOf(ProcessName worker) {
    return shardOf(worker).flatMap(shard -> shards.find(shard, worker));
  }

  /** The owner of a name, if that is no worker. */
  public Optional<Pid> otherOwner(ProcessName name) {
    Optional<Pid> owner = global.whereis(name);
    return owner.isEmpty() || owner.equals(names.whereis(name))
        ? Optional.empty()
        : global.claim(name).filter(it -> !WorkerNames.isWorker(it)).map(Claim::owner);
  }
}
