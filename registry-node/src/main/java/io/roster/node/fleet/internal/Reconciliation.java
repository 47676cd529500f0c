package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.supervisor.Restart;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.Reconciler;
import io.roster.node.fleet.internal.protocol.Situation;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Collects the facts for the {@link Reconciler} and performs its decisions: for one worker when it
 * changes, and for all workers periodically and when the cluster changes. Confined to the fleet's
 * part.
 */
final class Reconciliation {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  final LocalWorkers workers;
  private final FleetContext fleet;
  private final DesiredSync sync;
  private final PendingStarts starts;
  private final SequencedSet<ProcessName> moveQueue = new LinkedHashSet<>();
  private Set<ProcessName> requested = new LinkedHashSet<>();
  private Situation.View view;
  private long viewVersion;
  private boolean isStoreComplete = true;
  private long allDueNanos;

  Reconciliation(FleetContext fleet, DesiredSync sync, PendingStarts starts) {
    this.fleet = fleet;
    this.sync = sync;
    this.starts = starts;
    workers = new LocalWorkers(fleet, sync, starts, this::request);
    view = fleet.view.snapshot(fleet.now());
    allDueNanos = fleet.now();
  }

  /** Reconciles one worker after the tasks that are already queued. */
  void request(ProcessName name) {
    if (requested.isEmpty()) {
      fleet.execute(this::reconcileRequested);
    }
    requested.add(name);
  }

  /** Reconciles all workers at the next tick. */
  void requestAll() {
    allDueNanos = fleet.now();
  }

  void tick() {
    long now = fleet.now();
    boolean wasStoreComplete = isStoreComplete;
    isStoreComplete = !fleet.view.updateCutOff(now);
    if (isStoreComplete && !wasStoreComplete) {
      workers.checkBranchesLater();
    }
    Situation.View before = view;
    view = fleet.view.snapshot(now);
    boolean mayDoMore =
        (view.mayStart() && !before.mayStart()) || (view.mayMove() && !before.mayMove());
    // A join changes the view several times before any worker may start or move.
    boolean mayAct = view.mayStart() || view.mayMove() || view.isLeaving();
    if (mayDoMore || (mayAct && viewVersion != fleet.view.version()) || now - allDueNanos >= 0) {
      viewVersion = fleet.view.version();
      reconcileAll();
    }
    startMoves(now);
  }

  boolean isIdle() {
    return view.mayStart() && view.mayMove() && isStoreComplete && moveQueue.isEmpty();
  }

  void reconcileAll() {
    long now = fleet.now();
    allDueNanos = now + INTERVAL_NANOS;
    fleet.table.all().forEach(desired -> reconcile(desired, now));
  }

  private void reconcileRequested() {
    Set<ProcessName> names = requested;
    requested = new LinkedHashSet<>();
    long now = fleet.now();
    names.forEach(name -> fleet.table.find(name).ifPresent(desired -> reconcile(desired, now)));
    startMoves(now);
  }

  /** A sender waits for this worker. Keeps it running, or starts it if it belongs here. */
  void wake(ProcessName name) {
    workers.send(name, new WorkerInput.Called());
    fleet.table.find(name).ifPresent(desired -> act(desired, fleet.now()));
  }

  private void reconcile(DesiredWorker desired, long now) {
    ProcessName name = desired.name();
    if (!desired.isDesired()) {
      workers.backOff.succeeded(name);
      workers.restarts.forget(name);
    }
    // While the name has an owner, senders do not ask for the worker, even if that owner is stuck.
    boolean isIdle =
        fleet.startsOnDemand(desired)
            && workers.find(name).isEmpty()
            && fleet.ports.names().whereis(name).isEmpty();
    if (!isIdle) {
      act(desired, now);
    }
  }

  private void act(DesiredWorker desired, long now) {
    ProcessName name = desired.name();
    Optional<LocalWorker> local = workers.find(name);
    if (desired.isDesired() || local.isPresent()) {
      switch (Reconciler.decide(desired, situation(desired, local, now), view)) {
        case NOTHING -> {}
        case START -> workers.start(desired);
        case STOP -> local.orElseThrow().stop(WorkerProcess.NOT_DESIRED, true);
        case MOVE -> moveQueue.add(name);
        case MARK_STOPPED -> {
          sync.publish(desired.with(Status.STOPPED));
          workers.cleanUpStopped(name);
        }
      }
    }
    if (desired.status() == Status.STARTED && starts.contains(name)) {
      fleet.ports.names().whereis(name).ifPresent(pid -> starts.onStarted(desired, pid));
    }
  }

  private Situation situation(DesiredWorker desired, Optional<LocalWorker> local, long now) {
    ProcessName name = desired.name();
    var type = fleet.types.get(desired.workerType());
    Optional<Claim> claim = local.isEmpty() ? fleet.ports.names().claim(name) : Optional.empty();
    // A worker on a node that cannot use the store counts as missing.
    claim = claim.filter(it -> !it.isFenced() || !fleet.view.isCutOff(it.owner().node()));
    // If a replaced local process owns the name, only this node knows that the worker is missing.
    boolean isReplaced =
        claim.filter(it -> it.isFenced() && it.owner().nodeName().equals(fleet.self)).isPresent();
    // Most workers run elsewhere, and need no lookup on the ring.
    Optional<NodeName> place =
        claim.isPresent() ? Optional.empty() : fleet.view.place(desired.workerType(), name);
    return new Situation(
        isReplaced ? Optional.of(fleet.self) : place,
        claim.isPresent() && !isReplaced,
        local.map(worker -> worker.state.local).orElse(Local.NONE),
        local.map(worker -> worker.desired.generation()).orElse(0L),
        type != null && type.restart() == Restart.TEMPORARY,
        workers.backOff.isDue(name, now));
  }

  private void startMoves(long now) {
    if (view.isLeaving() || !fleet.ports.records().isRebalancing()) {
      while (!moveQueue.isEmpty() && workers.moves.mayStart(now)) {
        workers.find(moveQueue.removeFirst()).ifPresent(worker -> startMove(worker, now));
      }
    }
  }

  private void startMove(LocalWorker worker, long now) {
    Situation situation = situation(worker.desired, Optional.of(worker), now);
    // A worker that would lose its state moves only when it has to.
    if ((view.isLeaving() || worker.type.isMovable())
        && Reconciler.decide(worker.desired, situation, view) == Reconciler.Action.MOVE) {
      situation
          .belongsOn()
          .flatMap(fleet.view::idOf)
          .ifPresent(to -> workers.moves.start(worker, to));
    }
  }
}
