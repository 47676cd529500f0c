package io.roster.node.fleet.internal.host.limit;

import io.roster.core.identity.ProcessName;
import io.roster.net.internal.Waits;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code withIdsMax}. Thread-safe. New ids that other nodes are creating at the same
 * moment do not count, so a type can exceed its limit by those.
 */
public final class IdLimits {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** {@code released} is from before the query, so an id may count twice but is never missed. */
  private record Reading(Map<String, Long> stored, Map<String, Long> released) {}

  private final StoreLanes store;

  // Guarded by this.
  private final Map<String, Long> acquired = new HashMap<>();
  private final Map<String, Long> released = new HashMap<>();

  /** The query that has not begun yet. */
  private @Nullable CompletableFuture<Reading> next;

  public IdLimits(StoreLanes store) {
    this.store = store;
  }

  /** Reserves a place for a new id, or returns why there is none. Blocks. */
  Optional<String> acquire(WorkerType<?, ?, ?> type) {
    Reading reading;
    try {
      reading = nextReading().get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      return Optional.of("the store cannot count the ids of " + type);
    }
    String alias = type.alias();
    synchronized (this) {
      long unstored = acquired.getOrDefault(alias, 0L) - reading.released.getOrDefault(alias, 0L);
      if (reading.stored.getOrDefault(alias, 0L) + unstored >= type.idsMax()) {
        return excess(type);
      }
      acquired.merge(alias, 1L, Long::sum);
      return Optional.empty();
    }
  }

  /** Why a message would not start this id now. Blocks. */
  public Optional<String> refusal(WorkerType<?, ?, ?> type, ProcessName id) {
    var isRefused =
        store.ask(
            it ->
                it.counts().getOrDefault(type.alias(), 0L) >= type.idsMax()
                    && !it.exists(type.alias(), id));
    return Waits.await(isRefused.exceptionally(_ -> false), TIMEOUT, false)
        ? excess(type)
        : Optional.empty();
  }

  /** The id is in the store now, or never will be. */
  synchronized void release(WorkerType<?, ?, ?> type) {
    released.merge(type.alias(), 1L, Long::sum);
  }

  private static Optional<String> excess(WorkerType<?, ?, ?> type) {
    return Optional.of(
        "expected at most %s ids of %s (withIdsMax), got: one more".formatted(type.idsMax(), type));
  }

  private synchronized CompletableFuture<Reading> nextReading() {
    if (next == null || next.isDone()) {
      next = store.ask(this::read);
    }
    return next;
  }

  private Reading read(WorkerStore from) throws StoreException {
    Map<String, Long> before;
    synchronized (this) {
      next = null;
      before = Map.copyOf(released);
    }
    return new Reading(from.counts(), before);
  }
}
