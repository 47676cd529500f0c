package io.roster.node.fleet.internal;

import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.internal.codec.TypeWarnings;
import io.roster.node.fleet.internal.host.cluster.StandingWatch;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.storage.DatabaseHost;
import io.roster.node.fleet.internal.host.storage.MemoryHost;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.fleet.internal.query.DeadLetterSweep;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreAudit;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Database;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the node and its admin port inspect and repair the workers and their store. Its methods do
 * not wait for a database, unless they say so. Thread-safe.
 *
 * @param refusal completes if this node must stop, because it cannot use the store of its cluster
 */
public record FleetAdmin(
    KeptStates keptStates,
    WorkerInspector inspector,
    WorkerFailures failures,
    TypeWarnings warnings,
    CompletableFuture<String> refusal,
    ExportAccess exports,
    StoreAudit audit,
    Jobs jobs,
    StoreHost store,
    Freeze freeze,
    WorkingSide side,
    StandingWatch standingWatch) {

  /** Whether this node runs workers. */
  public Standing standing() {
    return side.standing();
  }

  /** Whether this node is about to run or call the types that need a majority, but cannot yet. */
  public boolean awaitsMajority() {
    return exports.placement().hasExclusiveTypes()
        && side.scope(true).standing() == Standing.JOINING;
  }

  /** The jobs of this node, for each job type that it has registered. */
  public List<JobCounts> jobCounts() {
    return jobs.counts();
  }

  /** Empty unless this node runs workers and the store answers soon. Blocks. */
  public Optional<StoreAudit.Report> auditStore() {
    return standing() == Standing.WORKING && store.isUp() ? audit.read() : Optional.empty();
  }

  /** Whether an export has frozen the cluster. */
  public boolean isFrozen() {
    return exports.isFrozen();
  }

  /** Retries or discards the dead letters of a type. Blocks. */
  long sweep(WorkerType<?, ?, ?> type, boolean isRetry) {
    freeze.requireOff("change the dead letters of " + type);
    return new DeadLetterSweep(inspector, type.alias(), isRetry).all();
  }

  public Optional<Database> database() {
    return store.store() instanceof Database it ? Optional.of(it) : Optional.empty();
  }

  /** Empty without a database. */
  public Optional<StoreStatus> storeStatus() {
    return store instanceof DatabaseHost database
        ? Optional.of(database.status())
        : Optional.empty();
  }

  /** Like {@link #storeStatus}, but waits up to three seconds for current counts and warnings. */
  public Optional<StoreStatus> readStoreStatus() {
    if (store instanceof DatabaseHost database) {
      database.refresh();
    }
    return storeStatus();
  }

  /** Empty with a database, and until the store has answered. At most two seconds old. */
  public Optional<MemoryStatus> memoryStatus() {
    return store instanceof MemoryHost memory ? memory.status() : Optional.empty();
  }

  /**
   * Lets the ids whose states are lost start empty, and clears {@link MemoryStatus#lostAtStop}.
   * Blocks, and throws {@link IllegalStateException} if the store does not answer.
   */
  public void acceptLoss() {
    if (store instanceof MemoryHost memory) {
      memory.acceptLoss();
    }
  }
}
