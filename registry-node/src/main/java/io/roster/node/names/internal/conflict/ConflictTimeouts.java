package io.roster.node.names.internal.conflict;

import io.roster.core.identity.ProcessName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Times the conflicts of local claims. None times out while the heal makes progress. */
public final class ConflictTimeouts {
  /** Much longer than the reply of a slow node takes. */
  public static final long TIMEOUT_NANOS = 10_000_000_000L;

  private final LongSupplier clock;

  /** When each local name got a rival claim, oldest first. */
  private final Map<ProcessName, Long> sinceNanos = new LinkedHashMap<>();

  private long progressNanos;

  public ConflictTimeouts(LongSupplier clock) {
    this.clock = clock;
    progressNanos = clock.getAsLong() - TIMEOUT_NANOS;
  }

  public void startIfAbsent(ProcessName name) {
    sinceNanos.putIfAbsent(name, clock.getAsLong());
  }

  public void restart(ProcessName name) {
    stop(name);
    startIfAbsent(name);
  }

  /** Returns the nanoseconds since the start, or zero if there was no conflict. */
  public long stop(ProcessName name) {
    Long since = sinceNanos.remove(name);
    return since == null ? 0 : clock.getAsLong() - since;
  }

  public void noteProgress() {
    progressNanos = clock.getAsLong();
  }

  public long nanosSinceProgress() {
    return clock.getAsLong() - progressNanos;
  }

  public boolean hasExpired(ProcessName name) {
    Long since = sinceNanos.get(name);
    return since != null
        && Math.min(clock.getAsLong() - since, nanosSinceProgress()) >= TIMEOUT_NANOS;
  }

  public List<ProcessName> names() {
    return List.copyOf(sinceNanos.keySet());
  }

  public List<ProcessName> expired() {
    return sinceNanos.keySet().stream().takeWhile(this::hasExpired).toList();
  }
}
