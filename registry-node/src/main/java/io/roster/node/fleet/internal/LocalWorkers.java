package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.internal.LocalWorker.State;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.FleetMessage.Failed.Kind;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerMachine;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.protocol.WorkerSetup.Epochs;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.internal.text.Words;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the worker processes of this node and handles their events and exits. Confined to the
 * fleet's part, except for {@link #find}, {@link #all}, {@link #send} and {@link
 * #checkBranchesLater}.
 */
final class LocalWorkers {
  private static final Logger LOG = LoggerFactory.getLogger(LocalWorkers.class);

  /** Merging the stores after a split takes seconds. */
  private static final Duration MERGE_DELAY = Duration.ofSeconds(10);

  /** A node that reconnects has an up-to-date table after this time. */
  private static final Duration SYNC_DELAY = Duration.ofSeconds(3);

  final Moves moves;
  final RestartCounter restarts;
  final RestartDelays backOff = new RestartDelays(Duration.ofSeconds(30));
  private final FleetContext fleet;
  private final DesiredSync sync;
  private final PendingStarts starts;
  private final Consumer<ProcessName> reconcile;
  private final Epochs epochs;
  private final Listener listener = new Listener();
  private Consumer<FleetMessage.Failed> onFailed = _ -> {};
  private final Map<ProcessName, LocalWorker> byName = new ConcurrentHashMap<>();
  private long started;
  private int notMoved;

  LocalWorkers(
      FleetContext fleet, DesiredSync sync, PendingStarts starts, Consumer<ProcessName> reconcile) {
    this.fleet = fleet;
    this.sync = sync;
    this.starts = starts;
    this.reconcile = reconcile;
    moves = new Moves(fleet);
    restarts = new RestartCounter(fleet);
    epochs = Epochs.of(fleet.system.node(), HybridClock.system());
  }

  /** Sets the receiver of this node's own failures. The other nodes get them as frames. */
  void onFailed(Consumer<FleetMessage.Failed> receiver) {
    onFailed = receiver;
  }

  /** Why a worker cannot start, while this node delays its next start. */
  Optional<FleetMessage.Failed> startFailure(ProcessName name) {
    return fleet
        .failures
        .find(name)
        .filter(failures -> failures.cannotStart() && !byName.containsKey(name))
        .filter(_ -> !backOff.isDue(name, fleet.now()))
        .filter(_ -> fleet.api.placeOf(name).equals(Optional.of(fleet.self)))
        .map(failures -> new FleetMessage.Failed(name, failures.reason(), Kind.STILL_CANNOT_START));
  }

  Optional<LocalWorker> find(ProcessName name) {
    return Optional.ofNullable(byName.get(name));
  }

  List<LocalWorker> all() {
    return List.copyOf(byName.values());
  }

  void send(ProcessName name, WorkerInput input) {
    find(name).ifPresent(worker -> worker.send(input));
  }

  FleetStats stats(long framesRefused) {
    long running = all().stream().filter(worker -> worker.state == State.RUNNING).count();
    return moves.stats((int) running, started, framesRefused);
  }

  /** The number of workers that stopped without a complete move while this node was leaving. */
  int notMoved() {
    return notMoved;
  }

  void start(DesiredWorker desired) {
    var type = fleet.types.get(desired.workerType());
    if (type != null) {
      spawn(desired, type, Optional.empty());
    }
  }

  /**
   * Starts a stopped worker only to delete its state: a failed node may have left the record open.
   */
  void cleanUpStopped(ProcessName name) {
    var stopped = fleet.table.find(name).filter(entry -> !entry.isDesired());
    if (stopped.isPresent() && !byName.containsKey(name)) {
      start(stopped.get());
      reconcile.accept(name);
    }
  }

  /** The process has no supervisor, because the reconciler decides where a worker restarts. */
  private LocalWorker spawn(
      DesiredWorker desired, WorkerType<?, ?, ?> type, Optional<MoveMessage.Offer> offer) {
    Function<Pid, WorkerSetup> setup =
        pid ->
            new WorkerSetup(
                desired,
                pid,
                type.durability(),
                type.idleTimeout(),
                epochs,
                this::canPeerStore,
                fleet.ports.records()::acceptsRanges,
                offer);
    var process = new WorkerProcess<>(fleet, desired, type, setup, listener);
    process.start();
    var local = new LocalWorker(desired, type, process);
    byName.put(desired.name(), local);
    return local;
  }

  private final class Listener implements WorkerProcess.Listener {
    @Override
    public void onEvent(WorkerProcess<?, ?, ?> process, Event event) {
      execute(process, worker -> LocalWorkers.this.onEvent(worker, event));
    }

    @Override
    public void onRestart(WorkerProcess<?, ?, ?> process, ExitReason reason) {
      execute(
          process,
          worker -> {
            started++;
            restarts.onFailure(worker.name);
            restarts.onStart(worker.name);
            report(worker, reason, Kind.RESTARTS);
          });
    }

    @Override
    public void onExit(WorkerProcess<?, ?, ?> process, ExitReason reason) {
      execute(process, worker -> LocalWorkers.this.onExit(worker, reason));
    }

    /** Runs a task on the part, unless the process has been removed by then. */
    private void execute(WorkerProcess<?, ?, ?> process, Consumer<LocalWorker> task) {
      fleet.execute(
          () -> find(process.name()).filter(it -> it.process.equals(process)).ifPresent(task));
    }
  }

  private boolean canPeerStore(NodeId node) {
    return !node.equals(fleet.system.node())
        && fleet.isUp(node)
        && !fleet.ports.records().isCutOff(node);
  }

  void onOffer(NodeId from, MoveMessage.Offer offer) {
    if (byName.containsKey(offer.name())) {
      // Either this offer started the process, or the process will exit and the source will retry.
      send(offer.name(), new WorkerInput.FromPeer(from, offer));
      return;
    }
    var desired = fleet.table.find(offer.name()).filter(it -> it.continues(offer.generation()));
    WorkerType<?, ?, ?> type = desired.map(it -> fleet.types.get(it.workerType())).orElse(null);
    if (type == null || fleet.view.isLeaving()) {
      fleet.send(from.name(), offer.refused("node " + fleet.self + " cannot run it now"));
    } else {
      moves.accept(spawn(desired.get(), type, Optional.of(offer)), from);
    }
  }

  void onRepair(Predicate<ProcessName> affected) {
    confirmRecords(worker -> affected.test(worker.name));
  }

  /** After a node reconnects, its replaced processes add their unsaved states as branches. */
  void checkBranchesLater() {
    fleet.after(MERGE_DELAY, () -> confirmRecords(it -> !it.type.durability().holdsAnswers()));
  }

  private void confirmRecords(Predicate<LocalWorker> affected) {
    all().stream().filter(affected).forEach(worker -> worker.send(new WorkerInput.Repaired()));
  }

  private void onEvent(LocalWorker worker, Event event) {
    switch (event) {
      case Event.Running() -> onRunning(worker);
      case Event.Ignored() -> onNotStarted(worker, Optional.empty());
      case Event.StateLost() -> {
        // A stopped worker opens its record only to close it.
        if (worker.state == State.STARTING && worker.desired.isDesired()) {
          LOG.warn("worker {}: cannot start: its state cannot be reached", worker.name);
          worker.state = State.UNREACHABLE;
        }
      }
      case Event.Elsewhere _ -> {
        worker.state = State.STOPPING;
        retryLater(worker);
      }
      case Event.Finished() -> onFinished(worker);
      case Event.Replaced() -> {
        remove(worker, () -> "replaced");
        closeRecord(worker, false);
      }
      case Event.Moved _ -> {
        worker.state = State.STOPPING;
        worker.isResident = false;
        backOff.succeeded(worker.name);
        moves.complete(worker);
      }
      case Event.Stayed(String reason) -> {
        worker.state = State.RUNNING;
        worker.notMovedReason = reason;
        retryLater(worker);
        moves.abort(worker, () -> "stayed: " + reason);
      }
    }
    reconcile.accept(worker.name);
  }

  private void onRunning(LocalWorker worker) {
    if (worker.state == State.STARTING || worker.state == State.UNREACHABLE) {
      started++;
      restarts.onStart(worker.name);
    }
    if (worker.state != State.STOPPING) {
      worker.state = State.RUNNING;
    }
    worker.isResident = true;
    moves.complete(worker);
    sync.publish(worker.desired.with(Status.STARTED));
  }

  /**
   * The record says that this generation has ended. For a new worker, either the stop has not
   * reached this node yet, or the stopped entry has expired and the worker needs a higher
   * generation.
   */
  private void onFinished(LocalWorker worker) {
    if (worker.state == State.STARTING && worker.desired.isNew()) {
      retryLater(worker);
      fleet.after(SYNC_DELAY, () -> raiseGeneration(worker.desired));
    } else {
      sync.publish(worker.desired.with(Status.STOPPED));
    }
    worker.state = State.STOPPING;
  }

  private void raiseGeneration(DesiredWorker desired) {
    ProcessName name = desired.name();
    if (fleet.table.find(name).equals(Optional.of(desired)) && sync.publish(desired.later())) {
      backOff.succeeded(name);
      reconcile.accept(name);
    }
  }

  private void onNotStarted(LocalWorker worker, Optional<String> failure) {
    worker.state = State.STOPPING;
    backOff.succeeded(worker.name); // the next start is a new worker
    if (sync.publish(worker.desired.with(Status.STOPPED))) {
      sync.flush(); // first, because the caller may retry at once on any node
      if (worker.desired.writer().equals(fleet.self)) {
        starts.onNotStarted(worker.name, failure);
      } else {
        fleet.send(worker.desired.writer(), new FleetMessage.NotStarted(worker.name, failure));
      }
    }
  }

  private void onExit(LocalWorker worker, ExitReason seen) {
    // The monitor reports NoProcess if the process exited before it was monitored.
    ExitReason reason =
        seen instanceof ExitReason.NoProcess ? worker.process.exitReason().orElse(seen) : seen;
    boolean hasNeverRun =
        worker.state == State.STARTING
            && worker.desired.status() == Status.NEW
            && !reason.isRelinquished();
    boolean isFinal = hasNeverRun || worker.process.isFinal(reason);
    if (reason instanceof ExitReason.NodeLeaving(var node)) {
      worker.isResident = true; // the drain also counts a worker that it stopped during its start
      // A drain that stopped the worker may have been cancelled since.
      if (worker.state != State.STOPPING && node.equals(fleet.self)) {
        fleet.view.leave(fleet.now());
      }
    }
    boolean isPassivated = reason.equals(WorkerMachine.PASSIVATED);
    worker.isResident &= !isPassivated;
    remove(worker, () -> Words.of(reason));
    if (!(reason instanceof ExitReason.Moved)) {
      closeRecord(worker, isFinal);
    }
    switch (worker.state) {
      case STARTING, UNREACHABLE -> {
        if (!reason.isRelinquished()) { // a node that stops may be starting thousands
          LOG.warn("worker {}: cannot start: {}", worker.name, reason);
        }
        retryLater(worker);
        if (hasNeverRun) {
          onNotStarted(worker, Optional.of(reason.toString()));
        }
        if (!reason.isRelinquished()) {
          reportFailedStart(worker, reason);
        }
      }
      case RUNNING, LEAVING -> {
        if (isFinal) {
          sync.publish(worker.desired.with(Status.STOPPED));
        } else if (isPassivated) {
          backOff.succeeded(worker.name);
        } else if (!reason.isRelinquished()) {
          restarts.onFailure(worker.name);
          if (worker.process.hasServed) {
            backOff.succeeded(worker.name);
          }
          retryLater(worker);
        }
        if (worker.process.hasFailedToStart) {
          reportFailedStart(worker, reason);
        } else if (!reason.isExpected() && !reason.isRelinquished()) {
          report(worker, reason, Kind.RESTARTS);
        }
      }
      case ARRIVING, STOPPING -> {}
    }
    if (isPassivated) {
      cleanUpStopped(worker.name); // the process has ignored a stop that came this late
    }
    reconcile.accept(worker.name);
  }

  /** Senders keep waiting for the first retry, which is immediate. */
  private void reportFailedStart(LocalWorker worker, ExitReason reason) {
    boolean isDelayed = !backOff.isDue(worker.name, fleet.now());
    report(worker, reason, isDelayed ? Kind.CANNOT_START : Kind.RESTARTS);
  }

  private void report(LocalWorker worker, ExitReason reason, Kind kind) {
    fleet.meters.ofType(worker.type.alias()).failures().increment();
    var failed = new FleetMessage.Failed(worker.name, WorkerFailures.describe(reason), kind);
    onFailed.accept(failed);
    fleet.broadcast(failed);
  }

  private void remove(LocalWorker worker, Supplier<String> reason) {
    byName.remove(worker.name, worker);
    moves.abort(worker, reason);
    if (worker.isResident && fleet.view.isLeaving()) {
      notMoved++;
    }
  }

  /** While this node is up, no other node can open a record that it has left open. */
  private void closeRecord(LocalWorker worker, boolean isFinal) {
    var close =
        worker.process.epoch().map(it -> new RecordOperation.Close(worker.name, it, isFinal));
    close.ifPresent(operation -> submit(operation, fleet.now()));
  }

  private void submit(RecordOperation.Close close, long exitNanos) {
    Consumer<RecordAnswer> retry =
        answer -> {
          if (close.needsRetry(answer, Duration.ofNanos(fleet.now() - exitNanos))) {
            fleet.after(Duration.ofSeconds(1), () -> submit(close, exitNanos));
          }
        };
    fleet.ports.records().submit(close, retry);
  }

  private void retryLater(LocalWorker worker) {
    fleet.after(backOff.failed(worker.name, fleet.now()), () -> reconcile.accept(worker.name));
  }
}
