package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.net.internal.entry.NameResolver;
import io.roster.net.internal.entry.WorkerRoute;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.codec.TypeWarnings;
import io.roster.node.fleet.internal.host.job.JobCounts;
import io.roster.node.fleet.internal.host.report.WorkerFailures;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreAudit;
import io.roster.node.fleet.internal.query.WorkerInspector;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Database;
import io.roster.worker.JobType;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * What the other parts of a node need of its fleet. Its own methods do not wait for a database,
 * unless they say so.
 */
public interface NodeFleet extends Fleet {

  /** Lets this node start and run jobs of a type. */
  void register(JobType<?, ?> type);

  /** The jobs of this node, for each job type that it has registered. */
  List<JobCounts> jobCounts();

  /** Empty unless this node runs workers and the store answers soon. Blocks. */
  Optional<StoreAudit.Report> auditStore();

  /** A reference to any owner of a global name. It waits if the name is a worker's. */
  <M> WorkerRef<M> ref(ProcessName name);

  /** Empty unless {@link #ref} leads to a worker whose type this node has. */
  Optional<WorkerType<?, ?, ?>> typeOf(ProcessName name);

  /** Like {@link #locate}, but fails unless the name is declared with this type. */
  CompletableFuture<CallResult<Pid>> locateDeclared(
      ProcessName name, String workerType, Optional<Pid> gone, Duration timeout);

  /** See {@link NameResolver#route}. */
  Optional<WorkerRoute> route(ProcessName name, String workerType);

  /** Like {@link #isDesired}, but any id counts. */
  boolean isWorker(ProcessName name);

  /** Like {@link #workers()}, but it leaves out idle ids, and is not sorted. */
  List<WorkerView> activeWorkers();

  /** Like {@link #activeWorkers()}, but only those ids that are wanted. */
  List<WorkerView> activeWorkers(Predicate<ProcessName> isWantedId);

  /** See {@link Workers#exists}. Like the next two, it takes the type's alias, and blocks. */
  boolean exists(String type, ProcessName name);

  List<String> ids(String type, String prefix, String after, int limit);

  List<String> idsTagged(String type, String tag, String after, int limit);

  KeptStates keptStates();

  WorkerInspector inspector();

  WorkerFailures failures();

  TypeWarnings warnings();

  /** Whether this node runs workers. */
  Standing standing();

  Optional<Database> database();

  /** Empty without a database. */
  Optional<StoreStatus> storeStatus();

  /** Like {@link #storeStatus}, but waits up to three seconds for current counts and warnings. */
  Optional<StoreStatus> readStoreStatus();

  /** Empty with a database, and until the store has answered. At most two seconds old. */
  Optional<MemoryStatus> memoryStatus();

  /**
   * Lets the ids whose states are lost start empty, and clears {@link MemoryStatus#lostAtStop}.
   * Blocks, and throws {@link IllegalStateException} if the store does not answer.
   */
  void acceptLoss();

  /** For exports and imports. Empty while nodes of an earlier version may run the workers. */
  Optional<ExportAccess> exportAccess();

  /** Whether an export has frozen the cluster. */
  default boolean isFrozen() {
    return exportAccess().filter(ExportAccess::isFrozen).isPresent();
  }

  StandIn standIn();

  /** Completes if this node must stop, because its cluster has another store. */
  CompletableFuture<String> refusal();
}
