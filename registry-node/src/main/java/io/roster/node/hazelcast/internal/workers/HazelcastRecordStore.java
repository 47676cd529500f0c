package io.roster.node.hazelcast.internal.workers;

import static com.google.common.base.Preconditions.checkState;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord.Status;
import io.roster.node.fleet.internal.upgrade.wire.RecordWire;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.MapBatches;
import io.roster.node.hazelcast.internal.MapSchema;
import io.roster.node.hazelcast.internal.TypeIds;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** This member's share of the records of old nodes, and the marker of the upgrade from them. */
public final class HazelcastRecordStore implements RecordStore {
  public static final MapSchema<WorkerRecord, RecordOperation, RecordAnswer> SCHEMA =
      new MapSchema<>(
          TypeIds.RECORD_BATCH,
          new MapSchema.Codec<>(RecordWire::encode, RecordWire::decodeRecord),
          new MapSchema.Codec<>(RecordWire::encode, RecordWire::decodeOperation),
          new MapSchema.Codec<>(RecordWire::encode, RecordWire::decodeAnswer),
          RecordOperation::name,
          HazelcastRecordStore::estimateSize,
          (operation, current) -> {
            var applied = operation.apply(current);
            return new MapSchema.Change<>(applied.next(), applied.answer());
          },
          record -> record.status() == Status.ENDED,
          WorkerRecord::join,
          RecordAnswer.Unavailable::new,
          RecordAnswer.Indeterminate::new);

  private static final Logger LOG = Loggers.of(HazelcastRecordStore.class);

  private static final String MARKER_MAP = "roster.upgrade";
  private static final String MARKER = "shards";

  private final String mapName;
  private final Supplier<@Nullable String> guard;
  private final MapBatches<WorkerRecord, RecordOperation, RecordAnswer> map;

  /** Records from before a merge or restart, until the new cluster has stored them. */
  private final Map<ProcessName, WorkerRecord> saved = new ConcurrentHashMap<>();

  private final Migrations migrations = new Migrations(Ticker.SYSTEM);
  private volatile boolean isChangingCluster;

  private volatile @Nullable HazelcastInstance instance;

  /** {@code guard} returns why this member's results are unreliable, or null. */
  public HazelcastRecordStore(String mapName, Supplier<@Nullable String> guard) {
    this.mapName = mapName;
    this.guard = guard;
    this.map = new MapBatches<>(SCHEMA, mapName, guard);
  }

  public void use(@Nullable HazelcastInstance instance) {
    this.instance = instance;
    map.use(instance);
    if (instance != null) {
      repaired();
      // Adding a listener blocks until all members reply.
      Thread.ofPlatform().daemon().name("migrations").start(() -> addListeners(instance));
    }
  }

  private void addListeners(HazelcastInstance current) {
    try {
      current.getPartitionService().addMigrationListener(migrations);
    } catch (HazelcastInstanceNotActiveException e) {
      // The listeners are added again when the member restarts.
    } catch (RuntimeException e) {
      warnIfUsed(current, "cannot add listeners to this Hazelcast member", e);
    }
  }

  /** The operations of a member that is being stopped can fail in any way. */
  private void warnIfUsed(HazelcastInstance member, String problem, Exception failure) {
    if (Objects.equals(instance, member)) {
      LOG.warn("record store: {}", problem, failure);
    }
  }

  /** The member has joined another cluster. */
  public void repaired() {
    isChangingCluster = false;
  }

  public MapBatches<WorkerRecord, RecordOperation, RecordAnswer> map() {
    return map;
  }

  public Migrations migrations() {
    return migrations;
  }

  /** Retries storing the saved records. */
  public void tick() {
    if (isChangingCluster) {
      return;
    }
    for (var record : saved.values()) {
      map.submit(
          new RecordOperation.Restore(record),
          result -> {
            if (!(result instanceof RecordAnswer.Unavailable
                || result instanceof RecordAnswer.Indeterminate)) {
              saved.remove(record.name(), record);
            }
          });
    }
  }

  /**
   * Saves the local records, to restore them after the next {@link #repaired}. Hazelcast's own
   * merge stops at the first lost reply.
   */
  public void save() {
    isChangingCluster = true;
    var current = instance;
    if (current == null) {
      return;
    }
    try {
      IMap<String, byte[]> entries = current.getMap(mapName);
      for (byte[] bytes : entries.getAll(new HashSet<>(entries.localKeySet())).values()) {
        WorkerRecord record = SCHEMA.values().decode(bytes);
        saved.merge(record.name(), record, WorkerRecord::join);
      }
    } catch (IOException | RuntimeException e) {
      warnIfUsed(current, "could not save the local records", e);
    }
  }

  @Override
  public List<WorkerRecord> findKept() {
    return records().values(new KeptRecords()).stream().map(KeptRecords::decode).toList();
  }

  @Override
  public boolean isUsable() {
    return guard.get() == null;
  }

  @Override
  public boolean isOldestMember() {
    return member().getCluster().getMembers().iterator().next().localMember();
  }

  @Override
  public boolean hasOldMember() {
    return !new HazelcastInternals(member()).doAllHave(ClusterFeature.SHARDED_MEMORY_STORE);
  }

  @Override
  public Progress mark(Progress ifAbsent) {
    String known = markers().get(MARKER);
    known = known == null ? markers().putIfAbsent(MARKER, ifAbsent.name()) : known;
    return known == null ? ifAbsent : Progress.valueOf(known);
  }

  @Override
  public boolean advance(Progress from, Progress to) {
    return markers().replace(MARKER, from.name(), to.name());
  }

  @Override
  public Set<ProcessName> names() {
    return records().keySet().stream().map(ProcessName::new).collect(Collectors.toSet());
  }

  @Override
  public List<WorkerRecord> read(Set<ProcessName> workers) {
    Set<String> keys = workers.stream().map(ProcessName::value).collect(Collectors.toSet());
    return records().getAll(keys).values().stream().map(KeptRecords::decode).toList();
  }

  @Override
  public void retire(Collection<WorkerRecord> records) {
    var tombstones = new HashMap<String, byte[]>();
    records.forEach(it -> tombstones.put(it.name().value(), SCHEMA.values().encode(it.ended())));
    records().putAll(tombstones);
  }

  @Override
  public void clear() {
    records().clear();
  }

  private IMap<String, String> markers() {
    return member().getMap(MARKER_MAP);
  }

  private IMap<String, byte[]> records() {
    return member().getMap(mapName);
  }

  private HazelcastInstance member() {
    var current = instance;
    checkState(current != null, "Hazelcast has not joined yet");
    return current;
  }

  public void close() {
    use(null);
  }

  private static long estimateSize(RecordOperation operation) {
    return switch (operation) {
      case RecordOperation.Write write -> write.change().insertedBytes();
      case RecordOperation.Restore(WorkerRecord record) ->
          record.state().map(state -> (long) state.size()).orElse(0L);
      case RecordOperation.Open _,
          RecordOperation.Confirm _,
          RecordOperation.Close _,
          RecordOperation.Discard _ ->
          0;
    };
  }
}
