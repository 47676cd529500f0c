package io.roster.node.fleet.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.roster.core.identity.ProcessName;
import java.util.Comparator;

/**
 * Identifies a shard: a share of the ids of one type, or one declared worker.
 *
 * @param name the alias of the type, or the name of the declared worker
 * @param index from zero, or {@link #DECLARED}
 */
public record ShardId(String name, int index) implements Comparable<ShardId> {

  public static final int DECLARED = -1;

  private static final Comparator<ShardId> ORDER =
      Comparator.comparing(ShardId::name).thenComparingInt(ShardId::index);

  /** The hash is part of the stored format. */
  public static ShardId of(String type, ProcessName worker, int shards) {
    int hash = Hashing.murmur3_32_fixed().hashString(worker.value(), UTF_8).asInt();
    return new ShardId(type, Math.floorMod(hash, shards));
  }

  public static ShardId declared(ProcessName worker) {
    return new ShardId(worker.value(), DECLARED);
  }

  public boolean isDeclared() {
    return index == DECLARED;
  }

  /** Its key on the ring. For a declared worker, that is its name. */
  public ProcessName key() {
    return new ProcessName(toString());
  }

  @Override
  public int compareTo(ShardId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return isDeclared() ? name : name + "#" + index;
  }
}
