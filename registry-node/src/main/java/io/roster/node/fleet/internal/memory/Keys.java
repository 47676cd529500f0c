package io.roster.node.fleet.internal.memory;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.RowIndex;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.proto.shards.wire.ShardHeader;
import java.util.Comparator;

/** Where a worker is in the memory store. All of this is part of the format. */
public final class Keys {

  public static final int SHARDS = 256;

  /** No id begins with it, because the alias of a type is never empty. */
  private static final String DECLARED = "/";

  static final Comparator<String> ORDER = RowIndex.NAME_ORDER;

  private Keys() {}

  static String of(ShardId shard, ProcessName worker) {
    return shard.isDeclared() ? ofDeclared(worker.value()) : worker.value();
  }

  static String ofDeclared(String name) {
    return DECLARED + name;
  }

  static boolean isDeclared(String key) {
    return key.startsWith(DECLARED);
  }

  static ProcessName worker(String key) {
    return new ProcessName(isDeclared(key) ? key.substring(1) : key);
  }

  /** The type of an id; empty for a declared worker. */
  static String type(String key) {
    return key.substring(0, Math.max(0, key.indexOf('/')));
  }

  static RowIndex.Key inIndex(String key) {
    return new RowIndex.Key(type(key), isDeclared(key) ? key.substring(1) : key, !isDeclared(key));
  }

  static ShardId shard(String key) {
    return isDeclared(key)
        ? ShardId.declared(worker(key))
        : ShardId.of(type(key), worker(key), SHARDS);
  }

  static ShardId shard(ShardHeader header) {
    return new ShardId(header.getName(), header.getIndex());
  }

  public static int partition(ShardId shard) {
    return shard.isDeclared()
        ? partition(shard.key())
        : Math.floorMod(shard.name().hashCode() + (long) shard.index(), MemoryPartitions.COUNT);
  }

  /** A name alone decides it, whether its worker is declared or has an id. */
  static int partition(ProcessName worker) {
    String type = type(worker.value());
    return type.isEmpty()
        ? Math.floorMod(worker.value().hashCode(), MemoryPartitions.COUNT)
        : partition(ShardId.of(type, worker, SHARDS));
  }
}
