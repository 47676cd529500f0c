package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.Restart;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.Reconciler;
import io.roster.node.fleet.internal.protocol.Reconciler.Action;
import io.roster.node.fleet.internal.protocol.Situation;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import io.roster.node.names.claim.Claim;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Compares what is wished for with what runs here, and acts on the difference: for one worker when
 * something about it has changed, for all when the cluster has, and at intervals. Confined to the
 * fleet's thread.
 */
final class Reconciliation {

  private final FleetContext parts;
  private final Moves moves;
  private final LocalWorkers workers;
  private final Drain drain;

  /** Whose wish and facts are to be compared. */
  private Set<ProcessName> changed = new LinkedHashSet<>();

  /** Workers that belong elsewhere and wait for their turn to move. */
  private final Set<ProcessName> waiting = new LinkedHashSet<>();

  private Situation.View view;

  /** Of the cluster, as far as they are taken in. */
  private long changes;

  /** Whether the store has expelled no member. */
  private boolean isStoreWhole = true;

  private long allNanos;

  Reconciliation(FleetContext parts) {
    this.parts = parts;
    this.moves = new Moves(parts.selfName(), parts.options().bounds());
    this.workers = new LocalWorkers(parts, moves, this::wake);
    this.drain = new Drain(parts, workers, moves);
    this.view = view(parts.now());
  }

  LocalWorkers workers() {
    return workers;
  }

  Moves moves() {
    return moves;
  }

  Drain drain() {
    return drain;
  }

  /** Compares soon; whatever else happens until then is seen by the same comparison. */
  void wake(ProcessName name) {
    if (changed.isEmpty()) {
      parts.post(this::reviewChanged);
    }
    changed.add(name);
  }

  /**
   * Starts a stopped worker that nobody runs, only to end it: its record may still be open for a
   * failed node, and would keep its state.
   */
  void endStopped(ProcessName name) {
    parts
        .table()
        .find(name)
        .filter(wish -> !wish.isDesired() && workers.find(name).isEmpty())
        .ifPresent(
            wish -> {
              workers.start(wish);
              wake(name);
            });
  }

  void tick(long now) {
    Situation.View before = view;
    boolean wasStoreWhole = isStoreWhole;
    isStoreWhole = !parts.view().store(now);
    if (isStoreWhole && !wasStoreWhole) {
      workers.lookForBranches();
    }
    view = view(now);
    long changesBefore = changes;
    changes = parts.view().changes();
    // That a node is suspected, for instance, gives nobody anything to do.
    boolean mayDoMore =
        (view.mayStart() && !before.mayStart()) || (view.mayMove() && !before.mayMove());
    if (mayDoMore
        || changes != changesBefore
        || now - allNanos >= parts.options().pace().reconcileEvery().toNanos()) {
      reviewAll(now);
    }
    beginMoves(now);
    drain.tick();
  }

  /** Whether the passing of time changes nothing but what nobody said. */
  boolean isAtRest() {
    return view.mayStart()
        && view.mayMove()
        && isStoreWhole
        && waiting.isEmpty()
        && !drain.isRunning();
  }

  private Situation.View view(long now) {
    FleetView cluster = parts.view();
    return new Situation.View(
        parts.selfName(), cluster.isLeaving(), cluster.mayStart(now), cluster.mayMove(now));
  }

  /** Something about the members has changed: a comparison of all follows if it matters. */
  void clusterChanged() {
    tick(parts.now());
  }

  /** A node is down. Its names may have gone before, when its workers still belonged there. */
  void nodeDown() {
    allNanos = parts.now() - parts.options().pace().reconcileEvery().toNanos();
    clusterChanged();
  }

  void reviewAll() {
    reviewAll(parts.now());
  }

  private void reviewAll(long now) {
    allNanos = now;
    parts.table().all().forEach(wish -> review(wish, now));
  }

  private void reviewChanged() {
    Set<ProcessName> names = changed;
    changed = new LinkedHashSet<>();
    long now = parts.now();
    for (ProcessName name : names) {
      parts.table().find(name).ifPresent(wish -> review(wish, now));
    }
    beginMoves(now);
  }

  private void review(DesiredWorker wish, long now) {
    Optional<LocalWorker> local = workers.find(wish.name());
    if (wish.isDesired() || local.isPresent()) {
      act(wish, local, Reconciler.decide(wish, situation(wish, local, now), view));
    }
    if (wish.status() == Status.STARTED && parts.firstStarts().isAwaited(wish.name())) {
      parts
          .ports()
          .names()
          .whereis(wish.name())
          .ifPresent(pid -> parts.firstStarts().started(wish, pid));
    }
  }

  private Situation situation(DesiredWorker wish, Optional<LocalWorker> local, long now) {
    WorkerType<?, ?, ?> type = parts.types().get(wish.workerType());
    // A worker of a node that cannot store anything counts as missing.
    Optional<Claim> claim =
        local.isEmpty()
            ? parts
                .ports()
                .names()
                .claim(wish.name())
                .filter(known -> !known.isFenced() || !parts.view().isCutOff(known.owner().node()))
            : Optional.empty();
    // The name leads to a worker of this node that has been replaced: others take it for running.
    boolean isReplaced =
        claim
            .filter(Claim::isFenced)
            .filter(known -> known.owner().nodeName().equals(parts.selfName()))
            .isPresent();
    return new Situation(
        isReplaced
            ? Optional.of(parts.selfName())
            : parts.view().place(wish.workerType(), wish.name()),
        claim.isPresent() && !isReplaced,
        local.map(worker -> worker.phase.local).orElse(Local.NONE),
        local.map(worker -> worker.wish.generation()).orElse(0L),
        type != null && type.restart() == Restart.TEMPORARY,
        parts.backOff().isDue(wish.name(), now));
  }

  private void act(DesiredWorker wish, Optional<LocalWorker> local, Action action) {
    switch (action) {
      case Action.Nothing() -> {}
      case Action.Start() -> workers.start(wish);
      case Action.Stop() ->
          local.ifPresent(
              worker -> workers.stop(worker, new ExitReason.Shutdown("no longer wanted"), true));
      case Action.Move _ -> waiting.add(wish.name());
      case Action.Forget() -> {
        var _ = parts.wishes().put(wish.with(Status.STOPPED));
      }
    }
  }

  private void beginMoves(long now) {
    if (!view.isLeaving() && parts.ports().records().isRebalancing()) {
      return;
    }
    var names = waiting.iterator();
    while (names.hasNext() && moves.mayBegin(now)) {
      ProcessName name = names.next();
      names.remove();
      workers
          .find(name)
          .filter(worker -> worker.phase.local == Local.RUNNING)
          .ifPresent(worker -> beginMove(worker, now));
    }
  }

  private void beginMove(LocalWorker worker, long now) {
    Action action =
        Reconciler.decide(worker.wish, situation(worker.wish, Optional.of(worker), now), view);
    // Without state it would begin anew where it belongs: not worth it unless it cannot stay.
    boolean mayMove = view.isLeaving() || !(worker.type.durability() instanceof Durability.Never);
    if (mayMove && action instanceof Action.Move(NodeName to)) {
      parts.view().start(to).ifPresent(target -> workers.move(worker, target));
    }
  }
}
