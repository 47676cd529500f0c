package io.roster.junit.internal;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A store for nodes that share a JVM. Replies on the caller's thread. Thread-safe. */
public final class InMemoryNameStore implements NameStore {

  private static final int FREED_MAX = 100_000;

  private final ConcurrentHashMap<ProcessName, StoredName> records = new ConcurrentHashMap<>();
  private final BlockingQueue<StoredName> freed = new ArrayBlockingQueue<>(FREED_MAX);
  private final List<Consumer<Predicate<ProcessName>>> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    if (closed) {
      done.accept(new StoreAnswer.Unavailable("the name store is closed"));
      return;
    }
    var answer = new ArrayList<StoreAnswer>(1);
    records.compute(
        operation.name(),
        (_, present) -> {
          var applied = operation.apply(Optional.ofNullable(present));
          answer.add(applied.answer());
          return applied.next().orElse(present);
        });
    if (answer.getFirst() instanceof StoreAnswer.Released) {
      read(operation.name()).filter(stored -> !stored.isHeld()).ifPresent(this::remember);
    }
    done.accept(answer.getFirst());
  }

  /*
   * Evicts the oldest tombstone, unless its name was registered again.
   */
  private void remember(StoredName end) {
    while (!freed.offer(end)) {
      var oldest = freed.poll();
      if (oldest != null) {
        records.remove(oldest.name(), oldest);
      }
    }
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    var held = new ArrayList<StoredName.Held>();
    for (var stored : records.values()) {
      if (stored instanceof StoredName.Held one) {
        held.add(one);
      }
    }
    found.accept(List.copyOf(held));
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {
    closed = true;
  }

  public Optional<StoredName> read(ProcessName name) {
    return Optional.ofNullable(records.get(name));
  }

  /** Merges the records of {@code other} into this store, as a heal does. */
  public void merge(InMemoryNameStore other) {
    other.records.forEach((name, stored) -> records.merge(name, stored, StoredName::join));
    listeners.forEach(listener -> listener.accept(_ -> true));
  }
}
