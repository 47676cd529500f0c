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
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores workers' records in a Hazelcast map, with one synchronous and one asynchronous backup.
 * Works while there is an instance and answers {@code Unavailable} while there is none.
 * Thread-safe.
 */
final class HazelcastRecordStore implements RecordStore {

  private static final Logger LOG = LoggerFactory.getLogger(HazelcastRecordStore.class);

  private final String mapName;
  private final BatchedMap<WorkerRecord, RecordOperation, RecordAnswer> map;
  private final Supplier<@Nullable String> objection;

  private final List<Consumer<ProcessName>> joinListeners = new CopyOnWriteArrayList<>();

  /** What this member stored before it joined another cluster, until it is stored there. */
  private final Map<ProcessName, WorkerRecord> saved = new ConcurrentHashMap<>();

  private final Migrations migrations = new Migrations(Ticker.SYSTEM);
  private volatile boolean isChangingCluster;

  private volatile @Nullable HazelcastInstance instance;

  /**
   * A store that has no instance yet.
   *
   * @param objection see {@link BatchedMap}
   * @param sender see {@link BatchedMap}
   */
  HazelcastRecordStore(String mapName, Supplier<@Nullable String> objection, Executor sender) {
    this.mapName = mapName;
    this.objection = objection;
    this.map = new BatchedMap<>(Schemas.RECORDS, mapName, objection, sender);
  }

  /** Works with {@code instance} from now on; null for none. */
  void use(@Nullable HazelcastInstance instance) {
    this.instance = instance;
    map.use(instance);
    if (instance != null) {
      repaired();
      // To register a listener is to wait for all members.
      Thread.ofPlatform().daemon().name("joined-records").start(() -> addListeners(instance));
    }
  }

  /** Listens for migrations, and for records that a merge joins on any member. */
  private void addListeners(HazelcastInstance present) {
    EntryMergedListener<String, byte[]> listener =
        event -> joinListeners.forEach(told -> told.accept(new ProcessName(event.getKey())));
    try {
      present.getMap(mapName).addEntryListener(listener, false);
      present.getPartitionService().addMigrationListener(migrations);
    } catch (HazelcastInstanceNotActiveException e) {
      // The next member registers its own.
    } catch (RuntimeException e) {
      LOG.warn("workers' records: cannot add listeners to this Hazelcast member", e);
    }
  }

  /** Tells everybody that records may have been lost or joined. */
  void repaired() {
    isChangingCluster = false;
    map.repaired();
  }

  BatchedMap<?, ?, ?> map() {
    return map;
  }

  /** Sets the listener for partitions that have a new replica. */
  void onMigrated(IntConsumer listener) {
    migrations.onCompleted(listener);
  }

  /** Goes on storing saved records. */
  void tick() {
    if (isChangingCluster) {
      return;
    }
    for (var record : saved.values()) {
      map.submit(
          new RecordOperation.Restore(record),
          result -> {
            if (result instanceof BatchedMap.Result.Answered<?>) {
              saved.remove(record.name(), record);
            }
          });
    }
  }

  /**
   * Keeps what this member stores, to join it into the records of another cluster after the next
   * {@link #repaired}. Hazelcast merges by itself too, but gives up at the first message without an
   * answer.
   */
  void save() {
    isChangingCluster = true;
    var present = instance;
    if (present == null) {
      return;
    }
    try {
      IMap<String, byte[]> entries = present.getMap(mapName);
      for (byte[] bytes : entries.getAll(new HashSet<>(entries.localKeySet())).values()) {
        WorkerRecord record = Schemas.RECORDS.values().decode(bytes);
        saved.merge(record.name(), record, WorkerRecord::join);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("workers' records: could not save those of this Hazelcast member", e);
    }
  }

  @Override
  public void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
    map.submit(operation, result -> done.accept(answer(result)));
  }

  private static RecordAnswer answer(BatchedMap.Result<RecordAnswer> result) {
    return switch (result) {
      case BatchedMap.Result.Answered<RecordAnswer>(var answer) -> answer;
      case BatchedMap.Result.NotDone<RecordAnswer>(var detail) ->
          new RecordAnswer.Unavailable(detail);
      case BatchedMap.Result.Unknown<RecordAnswer>(var detail) ->
          new RecordAnswer.Indeterminate(detail);
    };
  }

  @Override
  public List<WorkerRecord> findKept() {
    var present = instance;
    if (present == null) {
      return List.of();
    }
    IMap<String, byte[]> entries = present.getMap(mapName);
    return entries.values(new KeptRecords()).stream().map(KeptRecords::decode).toList();
  }

  @Override
  public boolean isCutOff(NodeId node) {
    var present = instance;
    if (present == null || objection.get() != null) {
      return false;
    }
    try {
      return !new HazelcastInside(present).members().contains(node.toString());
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
