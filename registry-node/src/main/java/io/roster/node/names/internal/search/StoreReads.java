package io.roster.node.names.internal.search;

import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Scheduler;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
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

  /**
   * A read that takes this long gives its place to the next, because it may hang on a sick node.
   */
  private static final Duration OVERDUE = Duration.ofMillis(25);

  /** With the overdue ones. */
  static final int OPEN_MAX = 256;

  private final BiConsumer<StoreOperation, Consumer<StoreAnswer>> store;
  private final Scheduler executor;

  /** For each running read, the readers of the next one. */
  private final Map<ProcessName, Set<Consumer<StoreAnswer>>> running = new HashMap<>();

  private final SequencedMap<ProcessName, Set<Consumer<StoreAnswer>>> queued =
      new LinkedHashMap<>();

  private final Set<ProcessName> overdue = new HashSet<>();

  StoreReads(BiConsumer<StoreOperation, Consumer<StoreAnswer>> store, Scheduler executor) {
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
    while (running.size() < Math.min(RUNNING_MAX + overdue.size(), OPEN_MAX) && !queued.isEmpty()) {
      var read = queued.pollFirstEntry();
      running.put(read.getKey(), new LinkedHashSet<>());
      var timer =
          executor.after(
              OVERDUE,
              () -> {
                overdue.add(read.getKey());
                proceed();
              });
      store.accept(
          new StoreOperation.Find(read.getKey()),
          answer ->
              executor.execute(
                  () -> {
                    timer.cancel();
                    finish(read.getKey(), read.getValue(), answer);
                  }));
    }
  }

  private void finish(ProcessName name, Set<Consumer<StoreAnswer>> readers, StoreAnswer answer) {
    overdue.remove(name);
    var next = running.remove(name);
    if (next != null && !next.isEmpty()) {
      queued.put(name, next);
    }
    readers.forEach(reader -> reader.accept(answer));
    proceed();
  }
}
