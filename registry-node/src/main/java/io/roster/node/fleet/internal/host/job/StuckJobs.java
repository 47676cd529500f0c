package io.roster.node.fleet.internal.host.job;

import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/** Logs the job types whose jobs cannot proceed. Confined to the part. */
public final class StuckJobs {

  private static final Logger LOG = Loggers.of(StuckJobs.class);

  /** A deploy or an interrupt takes a moment. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long REPEAT_NANOS = Duration.ofMinutes(5).toNanos();

  private static final int PAGES_MAX = 100;

  private final JobPorts ports;

  /** What was true at the last tick. A change brings the next check forward. */
  private Set<String> runnable = Set.of();

  private Set<String> blocked = Set.of();
  private long dueNanos;

  StuckJobs(JobPorts ports) {
    this.ports = ports;
    dueNanos = ports.loop().nowNanos() + PATIENCE_NANOS;
  }

  void tick(List<JobCounts> counts) {
    long now = ports.loop().nowNanos();
    Set<String> types = ports.placement().types();
    var nowBlocked = new HashSet<String>();
    counts.stream().filter(JobCounts::isBlocked).forEach(it -> nowBlocked.add(it.type()));
    if (!types.equals(runnable) || !nowBlocked.equals(blocked)) {
      runnable = types;
      blocked = nowBlocked;
      dueNanos = now + PATIENCE_NANOS;
    }
    if (now - dueNanos >= 0) {
      dueNanos = now + REPEAT_NANOS;
      counts.forEach(StuckJobs::log);
      var _ =
          ports
              .lanes()
              .search(store -> typesWithoutNode(store, types))
              .thenAccept(all -> all.forEach(StuckJobs::logWithoutNode));
    }
  }

  private static void log(JobCounts jobs) {
    if (jobs.isBlocked()) {
      LOG.warn(
          "{}: no job can start on this node, because {} attempts have not ended after their"
              + " timeout; let their code react to an interrupt, or see"
              + " JobType.withAbandonAtTimeout",
          jobs.type(),
          jobs.timedOut());
    }
    if (jobs.unreadable() > 0) {
      LOG.warn(
          "{}: {} jobs wait for code that can read their input", jobs.type(), jobs.unreadable());
    }
  }

  private static void logWithoutNode(String type) {
    LOG.warn("{}: stored jobs wait for a node that has this job type and its role", type);
  }

  /** The types that have stored jobs, and are not {@code runnable}. Thread-safe. */
  public static List<String> typesWithoutNode(WorkerStore store, Set<String> runnable)
      throws StoreException {
    var types = new ArrayList<String>();
    for (String type : store.counts().keySet()) {
      if (type.startsWith(Jobs.PREFIX) && !runnable.contains(type) && hasJobs(store, type)) {
        types.add(type);
      }
    }
    return types;
  }

  /** The row of a job outlasts it by a few minutes, or until a node has its type again. */
  private static boolean hasJobs(WorkerStore store, String type) throws StoreException {
    String after = "";
    for (int page = 0; page < PAGES_MAX; page++) {
      List<WorkerStore.Listed> rows = store.scan(type, after, WorkerStore.BATCH_MAX);
      if (rows.isEmpty() || !rows.stream().allMatch(WorkerStore.Listed::isDeleted)) {
        return !rows.isEmpty();
      }
      after = rows.getLast().name().value();
    }
    return true;
  }
}
