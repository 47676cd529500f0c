package io.roster.node.fleet.internal.record;

import io.roster.core.identity.ProcessName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A record store for nodes in one JVM. Replies on the caller's thread. Thread-safe. */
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

  public Optional<WorkerRecord> read(ProcessName name) {
    return Optional.ofNullable(records.get(name));
  }

  /** Copies the store for the other side of a split. */
  public InMemoryRecordStore split() {
    var other = new InMemoryRecordStore();
    other.records.putAll(records);
    return other;
  }

  public void merge(InMemoryRecordStore other) {
    other.records.forEach((name, record) -> records.merge(name, record, WorkerRecord::join));
    listeners.forEach(listener -> listener.accept(_ -> true));
  }

  public void lose(ProcessName name) {
    records.remove(name);
    listeners.forEach(listener -> listener.accept(_ -> true));
  }
}
