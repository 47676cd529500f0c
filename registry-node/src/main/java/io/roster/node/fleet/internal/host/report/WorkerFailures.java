package io.roster.node.fleet.internal.host.report;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** The recent failures of the cluster's workers, as their nodes report them. Thread-safe. */
public final class WorkerFailures {

  private static final int WORKERS_MAX = 10_000;
  private static final Duration KEPT = Duration.ofDays(1);

  /**
   * The failures of one worker.
   *
   * @param reason that of the last failure
   * @param cannotStart whether it has not run since a failed start
   * @param atMillis the wall-clock time of the last failure
   */
  public record Failures(long count, String reason, boolean cannotStart, long atMillis) {}

  private final Cache<ProcessName, Failures> byWorker =
      CacheBuilder.newBuilder().maximumSize(WORKERS_MAX).expireAfterWrite(KEPT).build();
  private final List<BiConsumer<ProcessName, Failures>> listeners = new CopyOnWriteArrayList<>();

  public Optional<Failures> find(ProcessName worker) {
    return Optional.ofNullable(byWorker.getIfPresent(worker));
  }

  /** A new set of the workers that have not run since a start that failed after this time. */
  public Set<ProcessName> failedToStartSince(long millis) {
    return new HashSet<>(
        Maps.filterValues(byWorker.asMap(), it -> it.cannotStart && it.atMillis > millis).keySet());
  }

  /** Calls {@code listener} for each further failure. It must not block. */
  public void watch(BiConsumer<ProcessName, Failures> listener) {
    listeners.add(listener);
  }

  public void add(ProcessName worker, String reason, boolean cannotStart) {
    long now = System.currentTimeMillis();
    Failures failures =
        byWorker
            .asMap()
            .compute(
                worker,
                (_, known) ->
                    new Failures(known == null ? 1 : known.count + 1, reason, cannotStart, now));
    listeners.forEach(listener -> listener.accept(worker, failures));
  }

  public void onRunning(ProcessName worker) {
    find(worker)
        .filter(Failures::cannotStart)
        .ifPresent(
            known ->
                byWorker
                    .asMap()
                    .replace(
                        worker,
                        known,
                        new Failures(known.count, known.reason, false, known.atMillis)));
  }
}
