package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryMergedListener;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Ticker;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.hazelcast.Serializables.KeptRecords;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores worker records in a Hazelcast map, with one synchronous and one asynchronous backup. */
final class HazelcastRecordStore implements RecordStore {

  private static final Logger LOG = LoggerFactory.getLogger(HazelcastRecordStore.class);

  private final String mapName;
  private final MapBatches<WorkerRecord, RecordOperation, RecordAnswer> map;
  private final Supplier<@Nullable String> majority;

  private final List<Consumer<ProcessName>> joinListeners = new CopyOnWriteArrayList<>();

  /** Records from before a merge or restart, until the new cluster has stored them. */
  private final Map<ProcessName, WorkerRecord> saved = new ConcurrentHashMap<>();

  private final Migrations migrations = new Migrations(Ticker.SYSTEM);
  private volatile boolean isChangingCluster;

  private volatile @Nullable HazelcastInstance instance;

  /**
   * Each guard returns null, or the reason why its condition does not hold.
   *
   * @param majority whether this member's cluster has most nodes, so that it may replace the others
   * @param guard whether this member's results are reliable
   */
  HazelcastRecordStore(
      String mapName, Supplier<@Nullable String> majority, Supplier<@Nullable String> guard) {
    this.mapName = mapName;
    this.majority = majority;
    this.map = new MapBatches<>(Schema.RECORDS, mapName, guard);
  }

  void use(@Nullable HazelcastInstance instance) {
    this.instance = instance;
    map.use(instance);
    if (instance != null) {
      repaired();
      // Adding a listener blocks until all members reply.
      Thread.ofPlatform().daemon().name("joined-records").start(() -> addListeners(instance));
    }
  }

  /** Listens for migrations, and for records that a merge joins on any member. */
  private void addListeners(HazelcastInstance current) {
    EntryMergedListener<String, byte[]> listener =
        event -> joinListeners.forEach(each -> each.accept(new ProcessName(event.getKey())));
    try {
      current.getMap(mapName).addEntryListener(listener, false);
      current.getPartitionService().addMigrationListener(migrations);
    } catch (HazelcastInstanceNotActiveException e) {
      // The listeners are added again when the member restarts.
    } catch (RuntimeException e) {
      LOG.warn("record store: cannot add listeners to this Hazelcast member", e);
    }
  }

  /** Reports that records may have been lost or merged. */
  void repaired() {
    isChangingCluster = false;
    map.repaired();
  }

  MapBatches<?, ?, ?> map() {
    return map;
  }

  Migrations migrations() {
    return migrations;
  }

  /** Retries storing the saved records. */
  void tick() {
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
  void save() {
    isChangingCluster = true;
    var current = instance;
    if (current == null) {
      return;
    }
    try {
      IMap<String, byte[]> entries = current.getMap(mapName);
      for (byte[] bytes : entries.getAll(new HashSet<>(entries.localKeySet())).values()) {
        WorkerRecord record = Schema.RECORDS.values().decode(bytes);
        saved.merge(record.name(), record, WorkerRecord::join);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("record store: could not save the local records", e);
    }
  }

  @Override
  public void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
    map.submit(operation, done);
  }

  @Override
  public List<WorkerRecord> findKept() {
    var current = instance;
    if (current == null) {
      return List.of();
    }
    IMap<String, byte[]> entries = current.getMap(mapName);
    return entries.values(new KeptRecords()).stream().map(KeptRecords::decode).toList();
  }

  @Override
  public boolean isCutOff(NodeId node) {
    var current = instance;
    if (current == null || majority.get() != null) {
      return false;
    }
    try {
      return !new HazelcastInternals(current).members().contains(node.toString());
    } catch (HazelcastInstanceNotActiveException e) {
      return false;
    }
  }

  @Override
  public boolean acceptsRanges() {
    var current = instance;
    try {
      return current != null
          && new HazelcastInternals(current).doAllHave(HazelcastConfigs.RANGES_ATTRIBUTE);
    } catch (HazelcastInstanceNotActiveException e) {
      return false;
    }
  }

  @Override
  public boolean isRebalancing() {
    return migrations.areRunning();
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    map.onRepair(listener);
  }

  @Override
  public void onJoin(Consumer<ProcessName> listener) {
    joinListeners.add(listener);
  }

  @Override
  public void close() {
    use(null);
  }
}
