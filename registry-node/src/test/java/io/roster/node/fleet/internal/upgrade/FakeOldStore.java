package io.roster.node.fleet.internal.upgrade;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Maps;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The store of a cluster without an old member. Thread-safe. */
final class FakeOldStore implements RecordStore {
  final AtomicReference<@Nullable Progress> marker = new AtomicReference<>();
  final AtomicInteger polls = new AtomicInteger();

  volatile boolean isOldest = true;

  private final Map<ProcessName, WorkerRecord> records = new ConcurrentHashMap<>();

  void put(WorkerRecord record) {
    records.put(record.name(), record);
  }

  @Override
  public boolean isUsable() {
    return true;
  }

  @Override
  public boolean isOldestMember() {
    return isOldest;
  }

  @Override
  public boolean hasOldMember() {
    return false;
  }

  @Override
  public Progress mark(Progress ifAbsent) {
    polls.incrementAndGet();
    return requireNonNullElse(marker.compareAndExchange(null, ifAbsent), ifAbsent);
  }

  @Override
  public boolean advance(Progress from, Progress to) {
    return marker.compareAndSet(from, to);
  }

  @Override
  public Set<ProcessName> names() {
    return Set.copyOf(records.keySet());
  }

  @Override
  public List<WorkerRecord> read(Set<ProcessName> workers) {
    return List.copyOf(Maps.filterKeys(records, workers::contains).values());
  }

  @Override
  public List<WorkerRecord> findKept() {
    return records.values().stream().filter(WorkerRecord::hasKept).toList();
  }

  @Override
  public void retire(Collection<WorkerRecord> converted) {
    converted.forEach(record -> put(record.ended()));
  }

  @Override
  public void clear() {
    records.clear();
  }
}
