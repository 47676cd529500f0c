package io.roster.node.names.internal.search;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Shares and limits the reads of the name store. Confined to the executor.
 *
 * <p>A reader never joins a running read, which may be older than the registration that it looks
 * for. All that arrive meanwhile share the next one.
 */
final class StoreReads {

  /** Registrations queue behind these in the store. A read counts even if nobody waits for it. */
  static final int RUNNING_MAX = 4;

  private final BiConsumer<StoreOperation, Consumer<StoreAnswer>> store;
  private final Executor executor;

  /** For each running read, the readers of the next one. */
  private final Map<ProcessName, Set<Consumer<StoreAnswer>>> running = new HashMap<>();

  private final SequencedMap<ProcessName, Set<Consumer<StoreAnswer>>> queued =
      new LinkedHashMap<>();

  StoreReads(BiConsumer<StoreOperation, Consumer<StoreAnswer>> store, Executor executor) {
    this.store = store;
    this.executor = executor;
  }

  void add(ProcessName name, Consumer<StoreAnswer> reader) {
    var readers = running.containsKey(name) ? running : queued;
    readers.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(reader);
    proceed();
  }

  /** Has no effect if the read has started. */
  void remove(ProcessName name, Consumer<StoreAnswer> reader) {
    var readers = running.getOrDefault(name, queued.get(name));
    if (readers != null && readers.remove(reader) && readers.isEmpty()) {
      queued.remove(name);
    }
  }

  private void proceed() {
    while (running.size() < RUNNING_MAX && !queued.isEmpty()) {
      var read = queued.pollFirstEntry();
      running.put(read.getKey(), new LinkedHashSet<>());
      store.accept(
          new StoreOperation.Find(read.getKey()),
          answer -> executor.execute(() -> finish(read.getKey(), read.getValue(), answer)));
    }
  }

  private void finish(ProcessName name, Set<Consumer<StoreAnswer>> readers, StoreAnswer answer) {
    var next = running.remove(name);
    if (next != null && !next.isEmpty()) {
      queued.put(name, next);
    }
    readers.forEach(reader -> reader.accept(answer));
    proceed();
  }
}
