package io.roster.core.internal.named;

import io.roster.core.identity.Pid;
import io.roster.core.internal.hook.PendingMonitor;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a monitor ahead of its watcher's later signals to the same name. It holds each for one
 * search, so the limits of searches apply. Thread-safe.
 */
final class PendingMonitors {

  private final Map<NameCalls.Key, Set<PendingMonitor>> byKey = new ConcurrentHashMap<>();

  void add(PendingMonitor monitor, CompletionStage<Optional<Pid>> search) {
    var key = new NameCalls.Key(monitor.sender(), monitor.name());
    byKey.compute(
        key,
        (same, known) -> {
          Set<PendingMonitor> all = known == null ? ConcurrentHashMap.newKeySet() : known;
          all.add(monitor);
          return all;
        });
    var unused = search.thenAccept(owner -> resolve(key, monitor, owner));
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  /** The sender is about to signal {@code owner}. */
  void flush(NameCalls.Key key, Pid owner) {
    for (PendingMonitor monitor : byKey.getOrDefault(key, Set.of())) {
      if (!monitor.gone().equals(Optional.of(owner))) {
        resolve(key, monitor, Optional.of(owner));
      }
    }
  }

  private void resolve(NameCalls.Key key, PendingMonitor monitor, Optional<Pid> owner) {
    monitor.resolve(owner);
    byKey.computeIfPresent(key, (same, all) -> all.remove(monitor) && all.isEmpty() ? null : all);
  }
}
