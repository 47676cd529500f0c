package io.roster.node.fleet.internal.record;

import io.roster.core.identity.ProcessName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Stores records in the memory of one JVM: for a node that runs alone, for nodes that share a JVM,
 * and for simulations. Answers on the caller's thread. Thread-safe.
 */
public final class InMemoryRecordStore implements RecordStore {

  private final ConcurrentHashMap<ProcessName, WorkerRecord> records = new ConcurrentHashMap<>();
  private final List<Consumer<Predicate<ProcessName>>> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  @Override
  public void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
    if (closed) {
      done.accept(new RecordAnswer.Unavailable("the record store is closed"));
      return;
    }
    var answer = new ArrayList<RecordAnswer>(1);
    records.compute(
        operation.name(),
        (_, present) -> {
          var applied = operation.apply(Optional.ofNullable(present));
          answer.add(applied.answer());
          return applied.next().orElse(present);
        });
    done.accept(answer.getFirst());
  }

  @Override
  public List<WorkerRecord> findKept() {
    return records.values().stream().filter(WorkerRecord::hasKept).toList();
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {
    closed = true;
  }

  /** The record of {@code name}. */
  public Optional<WorkerRecord> read(ProcessName name) {
    return Optional.ofNullable(records.get(name));
  }

  /** A store with a copy of all records, as the other part of a split cluster has. */
  public InMemoryRecordStore split() {
    var other = new InMemoryRecordStore();
    other.records.putAll(records);
    return other;
  }

  /** Joins the records of {@code other} into this store, as a healed cluster does. */
  public void merge(InMemoryRecordStore other) {
    other.records.forEach((name, record) -> records.merge(name, record, WorkerRecord::join));
    listeners.forEach(listener -> listener.accept(_ -> true));
  }

  /** Loses a record, as a cluster does when all nodes with a copy fail at once. */
  public void lose(ProcessName name) {
    records.remove(name);
    listeners.forEach(listener -> listener.accept(_ -> true));
  }
}
