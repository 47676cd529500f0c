package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The shards that this node has opened. Any thread reads it; {@link ShardLifecycle} changes it. */
public final class LocalShards {

  private final Map<ShardId, Shard> shards = new ConcurrentHashMap<>();

  public Optional<Shard> find(ShardId shard) {
    return Optional.ofNullable(shards.get(shard));
  }

  /** Empty unless the worker runs on this node. */
  public Optional<Activation> find(ShardId shard, ProcessName worker) {
    return find(shard).flatMap(it -> it.find(worker));
  }

  public Collection<Shard> all() {
    return Collections.unmodifiableCollection(shards.values());
  }

  /** The workers of all shards. */
  public Stream<Activation> activations() {
    return shards.values().stream().flatMap(shard -> shard.activations().stream());
  }

  public int workerCount() {
    return shards.values().stream().mapToInt(Shard::size).sum();
  }

  /** Passes an envelope to a shard. Returns false if that term is not open here. */
  public boolean offer(ShardId id, long term, ShardEnvelope envelope) {
    Shard shard = shards.get(id);
    return shard != null && shard.offer(term, envelope);
  }

  Shard addIfAbsent(ShardId id, Function<ShardId, Shard> create) {
    return shards.computeIfAbsent(id, create);
  }

  boolean remove(Shard shard) {
    return shards.remove(shard.ownership().shard(), shard);
  }
}
