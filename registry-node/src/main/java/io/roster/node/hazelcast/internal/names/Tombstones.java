package io.roster.node.hazelcast.internal.names;

import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.MapServiceContext;
import com.hazelcast.map.impl.record.Record;
import com.hazelcast.map.impl.recordstore.RecordStore;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The tombstones in one replica of a partition. Use it only on that partition's thread.
 *
 * <p>Those that are dropped leave the <em>floor</em>, the highest of their epochs, and every new
 * tenure starts above it. Each replica drops its own and keeps its own floor, so heaps may differ,
 * and any replica can become the primary. The floor is stored as a tombstone, which members of all
 * releases migrate and merge.
 */
final class Tombstones {
  /** Hazelcast's objects for an entry and its expiry. */
  static final int ENTRY_BYTES = 240;

  private static final ProcessName FLOOR = new ProcessName("$floor");
  private static final Map<Integer, Data> FLOOR_KEYS = new ConcurrentHashMap<>();

  private record Found(Data key, Record<?> record, int bytes, long expiryMillis) {}

  private final RecordStore<?> store;
  private final MapServiceContext context;
  private final Data floorKey;

  Tombstones(RecordStore<?> store) {
    this.store = store;
    context = store.getMapContainer().getMapServiceContext();
    floorKey = FLOOR_KEYS.computeIfAbsent(store.getPartitionId(), this::keyIn);
  }

  /** No name has a control character. */
  private Data keyIn(int partition) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> context.toData("\0floor " + i))
        .filter(
            key -> context.getNodeEngine().getPartitionService().getPartitionId(key) == partition)
        .findFirst()
        .orElseThrow();
  }

  long floor() throws IOException {
    Record<?> record = store.getRecord(floorKey);
    return record == null ? 0 : decode(value(record)).epoch();
  }

  /** Keeps the latest that fit. Hazelcast's own eviction would also remove held names. */
  void trim(int bytesMax) throws IOException {
    var all = new ArrayList<Found>();
    store.forEach(
        (key, record) -> {
          byte[] value = value(record);
          if (StoreCodec.isFreed(value) && !key.equals(floorKey)) {
            long expiry = store.getExpirySystem().getExpiryMetadata(key).getExpirationTime();
            all.add(new Found(key, record, value.length, expiry));
          }
        },
        true);
    all.sort(Comparator.comparingLong(Found::expiryMillis).reversed());
    long floor = floor();
    long bytes = 0;
    for (Found found : all) {
      bytes += ENTRY_BYTES + found.key.totalSize() + found.bytes;
      if (bytes > bytesMax) {
        floor = drop(found.key, found.record, floor);
      }
    }
  }

  /** Leaves only the tombstones. See {@link MergeRelief}. */
  void dropHeld() throws IOException {
    long floor = floor();
    for (var entries = store.iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      if (!StoreCodec.isFreed(value(entry.getValue()))) {
        floor = drop(entry.getKey(), entry.getValue(), floor);
      }
    }
  }

  /** Returns the new floor. */
  private long drop(Data key, Record<?> record, long floor) throws IOException {
    StoredName dropped = decode(value(record));
    if (dropped.epoch() > floor) {
      byte[] raised = StoreCodec.encode(new StoredName.Freed(FLOOR, dropped.epoch(), dropped.id()));
      store.set(floorKey, context.toData(raised), 0, Record.UNSET);
    }
    store.evict(key, true);
    return Math.max(floor, dropped.epoch());
  }

  private byte[] value(Record<?> record) {
    return (byte[]) context.toObject(record.getValue());
  }

  private static StoredName decode(byte[] value) throws IOException {
    return HazelcastNameStore.decode(value);
  }
}
