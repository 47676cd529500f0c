package io.roster.node.fleet.internal.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.format.DesiredTable;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.fleet.internal.upgrade.format.Epoch;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord.Branch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Copies the workers of the old nodes into the store. An insert never overwrites, so another node
 * can begin again after a crash, and a step that throws can be repeated. Not thread-safe.
 */
public final class RecordConversion {
  private static final Logger LOG = Loggers.of(RecordConversion.class);

  /** A batch doubles until it has about this size. */
  private static final int BATCH_BYTES = 4 << 20;

  /** The memory store. Each method takes at most {@link WorkerStore#BATCH_MAX} items. */
  public interface Target {
    /** Like {@link WorkerStore#insert}, also if the store is full. */
    void adopt(List<Imported> workers) throws StoreException;

    /** Records the end of declared workers, which the data directories may still list. */
    void markStopped(List<DesiredWorker> stopped) throws StoreException;
  }

  private final Target store;
  private final Predicate<DesiredWorker> isId;
  private final RecordStore old;
  private final DesiredTable table;
  private final List<ProcessName> names;

  /** The workers that have run, and have no record. */
  private final List<Imported> lost = new ArrayList<>();

  private int next;
  private int batchSize = 1;

  /** {@code isId} tells the entries of ids from those of declared workers. */
  RecordConversion(
      RecordStore old, DesiredTable table, Predicate<DesiredWorker> isId, Target store) {
    this.store = store;
    this.isId = isId;
    this.old = old;
    this.table = table;
    var all = new HashSet<>(old.names());
    table.desired().forEach(entry -> all.add(entry.name()));
    names = List.copyOf(all);
  }

  /** The id that old nodes show for a kept state. */
  static Kept keptOf(String type, ProcessName worker, Branch branch) {
    Epoch epoch = branch.epoch();
    String id = Hashing.murmur3_32_fixed().hashString(epoch.toString(), UTF_8).toString();
    long sinceMillis = HybridClock.millis(epoch.number());
    return new Kept(type, worker, id, epoch.node().name(), sinceMillis, 0, branch.state());
  }

  boolean hasNext() {
    return next < names.size();
  }

  String progress() {
    return "%d of %d workers".formatted(next, names.size());
  }

  int lost() {
    return lost.size();
  }

  /** Converts the next batch, except for the workers whose record is lost. */
  void step() throws StoreException {
    List<ProcessName> batch = names.subList(next, Math.min(names.size(), next + batchSize));
    Map<ProcessName, WorkerRecord> records =
        Maps.uniqueIndex(old.read(Set.copyOf(batch)), WorkerRecord::name);
    Map<Boolean, List<Imported>> byLoss =
        batch.stream()
            .flatMap(name -> convert(name, Optional.ofNullable(records.get(name))).stream())
            .collect(
                Collectors.partitioningBy(it -> it.state().equals(Optional.of(Row.LOST_STATE))));
    List<Imported> found = byLoss.getOrDefault(false, List.of());
    store.adopt(found);
    old.retire(records.values()); // at once, because the heap may not hold all states twice
    lost.addAll(byLoss.getOrDefault(true, List.of()));
    next += batch.size();
    int largest = found.stream().mapToInt(Imported::bytes).max().orElse(0);
    batchSize =
        Math.clamp(BATCH_BYTES / (largest + 1), 1, Math.min(2 * batchSize, WorkerStore.BATCH_MAX));
  }

  /** Stores which workers have lost their state or were stopped, so that neither starts empty. */
  void finish() throws StoreException {
    for (List<Imported> some : Lists.partition(lost, WorkerStore.BATCH_MAX)) {
      store.adopt(some);
    }
    List<DesiredWorker> stopped =
        table.all().stream().filter(entry -> !entry.isDesired() && !isId.test(entry)).toList();
    for (List<DesiredWorker> some : Lists.partition(stopped, WorkerStore.BATCH_MAX)) {
      store.markStopped(some);
    }
    if (!lost.isEmpty()) {
      LOG.warn(
          "upgrade: {} workers have lost their state, such as {}",
          lost.size(),
          lost.getFirst().name());
    }
  }

  /** Empty if the worker has ended, is converted already, or is an id that has never run. */
  private Optional<Imported> convert(ProcessName name, Optional<WorkerRecord> found) {
    DesiredWorker entry = table.find(name).orElse(null);
    // The list may lack the latest start, and a record may be left from before a stop.
    boolean isListed =
        entry != null && found.filter(it -> it.generation() > entry.generation()).isEmpty();
    Optional<WorkerRecord> record =
        found.filter(it -> entry == null || it.generation() >= entry.generation());
    if (record.filter(it -> it.status() == WorkerRecord.Status.ENDED).isPresent()
        || (isListed && !requireNonNull(entry).isDesired())) {
      return Optional.empty();
    }
    if (entry == null || (!isListed && !entry.isDesired())) {
      return record.flatMap(RecordConversion::ofUnlisted);
    }
    String type = entry.workerType();
    Optional<ByteString> args = Optional.of(entry.args()).filter(_ -> !isId.test(entry));
    if (record.isPresent() && !(entry.isNew() && record.get().current().state().isEmpty())) {
      return Optional.of(of(type, args, record.get()));
    }
    Optional<ByteString> state = Optional.of(Row.LOST_STATE).filter(_ -> !entry.isNew());
    return args.isEmpty() && state.isEmpty()
        ? Optional.empty()
        : Optional.of(new Imported(type, name, args, state, List.of()));
  }

  /** Only an id has its type in its name. */
  private static Optional<Imported> ofUnlisted(WorkerRecord record) {
    int slash = record.name().value().indexOf('/');
    if (slash < 1) {
      LOG.warn("upgrade: dropped the record of {}: no node has it in its list", record.name());
      return Optional.empty();
    }
    return Optional.of(of(record.name().value().substring(0, slash), Optional.empty(), record));
  }

  private static Imported of(String type, Optional<ByteString> args, WorkerRecord stored) {
    WorkerRecord record = stored.current();
    return new Imported(
        type,
        record.name(),
        args,
        record.state().or(() -> Optional.of(Row.NO_STATE)),
        record.branches().stream().map(branch -> keptOf(type, record.name(), branch)).toList());
  }
}
