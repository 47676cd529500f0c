package io.roster.node.fleet;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Workers that run somewhere in the cluster, each under a global name. Thread-safe.
 *
 * <p>A worker is <em>desired</em> until it is {@link #stop stopped} or exits without a restart. A
 * consistent-hash ring selects its node. It restarts elsewhere when that node fails, and moves with
 * its state when nodes join or leave.
 */
public interface Fleet extends Workers, AutoCloseable {

  /**
   * Lets this node start and run workers of a type.
   *
   * <p>With voters and without a database, the first type of a cluster starts the memory store on
   * all nodes. On a running node, this method then waits for the store, for up to 30 seconds.
   *
   * @throws IllegalArgumentException if another type has the same alias
   * @throws IllegalStateException if the type stores a state, and the node's options choose no
   *     store
   */
  void register(WorkerType<?, ?, ?> type);

  /** Aliases of the types that this node can run. */
  Set<String> types();

  /** The type that is registered on this node under an alias. */
  Optional<WorkerType<?, ?, ?>> type(String alias);

  /**
   * Declares a worker and waits until it runs on some node.
   *
   * @param workerType the alias of a type that is registered on this node
   */
  WorkerStart start(ProcessName name, String workerType, Object args);

  /**
   * Like {@link #start(ProcessName, String, Object)}, with the arguments checked by the compiler.
   */
  default <A> WorkerStart start(String name, WorkerType<?, ?, A> type, A args) {
    return start(new ProcessName(name), type.alias(), args);
  }

  /** Like {@link #start}, but does not wait. Dependent stages must not block. */
  CompletableFuture<WorkerStart> startAsync(ProcessName name, String workerType, Object args);

  /**
   * Stops a worker and deletes its state, without waiting. This node can start it again at once;
   * other nodes can after the stop has reached them. Only for the deletion of an id, it waits up to
   * two seconds.
   *
   * @return whether the worker was desired
   * @throws IllegalStateException while an export has frozen the cluster, the database is away, or
   *     this node is cut off from the nodes that use it
   */
  boolean stop(ProcessName name);

  /** Same as {@link #stop(ProcessName)}. */
  default boolean stop(String name) {
    return stop(new ProcessName(name));
  }

  /**
   * Whether the worker is declared, or is an id that runs or is stored.
   *
   * @throws IllegalStateException if that takes the database, and it does not reply
   */
  boolean isDesired(ProcessName name);

  /** Same as {@link #isDesired(ProcessName)}. */
  default boolean isDesired(String name) {
    return isDesired(new ProcessName(name));
  }

  /**
   * Finds the process that should get a message for a global name. For a worker, waits until it
   * runs on a connected node; a worker with an id is started or woken. Dependent stages must not
   * block.
   *
   * @param gone a process that is known to have exited
   * @return {@code NoSuchName} if the name is free and no worker's; {@code NotSent} if the worker
   *     did not start
   * @hidden Internal: only Roster calls it.
   */
  CompletableFuture<CallResult<Pid>> locate(ProcessName name, Optional<Pid> gone, Duration timeout);

  /**
   * All desired workers, sorted by name. It reads every id: prefer {@link #workers(String, int)}.
   *
   * @throws IllegalStateException if the database does not reply
   */
  List<WorkerView> workers();

  /**
   * One page of {@link #workers()}, in the order of the names' UTF-8 bytes.
   *
   * @param after the last name of the previous page; empty for the first page
   * @param limit 1 to 10,000. A shorter page is the last
   */
  default List<WorkerView> workers(String after, int limit) {
    checkArgument(limit >= 1 && limit <= 10_000, "expected a limit of 1 to 10000, got: %s", limit);
    Comparator<String> byBytes =
        Comparator.comparing(
            ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator());
    return workers().stream()
        .filter(worker -> byBytes.compare(worker.name().value(), after) > 0)
        .sorted(Comparator.comparing(worker -> worker.name().value(), byBytes))
        .limit(limit)
        .toList();
  }

  /**
   * Gives each dead letter that the workers of a type keep one more attempt. It waits until the
   * workers have stored that, but not for the attempts. A letter that fails is kept again.
   *
   * @return the number of letters
   * @throws IllegalArgumentException if the cluster has no such type
   * @throws IllegalStateException if the cluster is frozen or the store does not reply; or, after
   *     all others are done, if a worker has not confirmed
   */
  default long retryDeadLetters(WorkerType<?, ?, ?> type) {
    throw new UnsupportedOperationException("expected the fleet of a node, got: " + this);
  }

  /** Like {@link #retryDeadLetters}, but deletes the letters. */
  default long discardDeadLetters(WorkerType<?, ?, ?> type) {
    throw new UnsupportedOperationException("expected the fleet of a node, got: " + this);
  }

  /**
   * Lets the workers whose states the memory store has lost start with their initial states, like
   * {@code roster workers accept-loss}. Until then, calls to them fail with {@code
   * StateUnreachable}. Do not call it while other nodes may be out of reach, because they may have
   * the states. Blocks. With a database, it does nothing.
   *
   * @throws IllegalStateException if this node has no majority, or the store does not reply
   */
  default void acceptLoss() {
    throw new UnsupportedOperationException("expected the fleet of a node, got: " + this);
  }

  /** The current and recent moves to and from this node. */
  List<MoveView> moves();

  FleetStats stats();

  /** The node that the ring selects for a worker; empty if no node can run it. */
  Optional<NodeName> placeOf(ProcessName name);

  /** Same as {@link #placeOf(ProcessName)}. */
  default Optional<NodeName> placeOf(String name) {
    return placeOf(new ProcessName(name));
  }

  /**
   * Moves all workers of this node to other nodes and accepts no more. Workers that cannot move in
   * time stop and restart elsewhere. Completes when no worker is left. The time is {@code
   * roster.stop.drain}, and at least 30 s. Dependent stages must not block.
   */
  CompletableFuture<DrainReport> drain();

  /**
   * Like {@link #drain}, but {@link #undrain} cannot reverse it. For a node that shuts down.
   *
   * @hidden Internal: only Roster calls it.
   */
  CompletableFuture<DrainReport> drainToLeave();

  /**
   * Accepts workers again after a {@link #drain}, so that this node's share moves back. Cancels a
   * drain that has not completed. Does not wait for the moves.
   *
   * @return false if the node was not drained
   * @throws IllegalStateException if the node is shutting down
   */
  boolean undrain();

  /**
   * Makes the drain stop the remaining workers now. Does not wait.
   *
   * @hidden Internal: only Roster calls it.
   */
  void endDrain();

  /**
   * The result of the drain so far; zero before it starts.
   *
   * @hidden Internal: only Roster calls it.
   */
  DrainReport drainProgress();

  /**
   * Stops the workers of this node, and takes no more.
   *
   * @hidden Internal: only Roster calls it.
   */
  @Override
  void close();
}
