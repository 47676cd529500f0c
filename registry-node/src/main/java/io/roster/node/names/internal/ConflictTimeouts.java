package io.roster.node.names.internal;

import io.roster.core.identity.ProcessName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Times the conflicts of local claims. None times out while the heal makes progress. */
final class ConflictTimeouts {
  /** Much longer than the reply of a slow node takes. */
  static final long TIMEOUT_NANOS = 10_000_000_000L;

  private final TableState state;

  /** When each local name got a rival claim, oldest first. */
  private final Map<ProcessName, Long> sinceNanos = new LinkedHashMap<>();

  private long progressNanos;

  ConflictTimeouts(TableState state) {
    this.state = state;
    progressNanos = state.nowNanos - TIMEOUT_NANOS;
  }

  void startIfAbsent(ProcessName name) {
    sinceNanos.putIfAbsent(name, state.nowNanos);
  }

  void restart(ProcessName name) {
    stop(name);
    startIfAbsent(name);
  }

  /** Returns the nanoseconds since the start, or zero if there was no conflict. */
  long stop(ProcessName name) {
    Long since = sinceNanos.remove(name);
    return since == null ? 0 : state.nowNanos - since;
  }

  void noteProgress() {
    progressNanos = state.nowNanos;
  }

  long nanosSinceProgress() {
    return state.nowNanos - progressNanos;
  }

  boolean hasExpired(ProcessName name) {
    Long since = sinceNanos.get(name);
    return since != null && Math.min(state.nowNanos - since, nanosSinceProgress()) >= TIMEOUT_NANOS;
  }

  List<ProcessName> names() {
    return List.copyOf(sinceNanos.keySet());
  }

  List<ProcessName> expired() {
    return sinceNanos.keySet().stream().takeWhile(this::hasExpired).toList();
  }
}
