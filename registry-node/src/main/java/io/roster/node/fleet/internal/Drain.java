package io.roster.node.fleet.internal;

import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the workers of a leaving node, and stops those that cannot move in time. Confined to the
 * fleet's part, except for {@link #start}, {@link #startFinal}, {@link #cancel} and {@link
 * #progress}.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int LOGGED_MAX = 20;

  /** Time to forward late messages for the old processes before the drain completes. */
  private static final Duration LINGER = Duration.ofMillis(300);

  private final FleetContext fleet;
  private final LocalWorkers workers;

  /** The result of the latest drain; null if the node is not drained. Guarded by this. */
  private @Nullable CompletableFuture<DrainReport> requested;

  /** Guarded by this. */
  private boolean isFinal;

  private @Nullable CompletableFuture<DrainReport> running;
  private Timers.Scheduled timeout = () -> false;
  private boolean isTimedOut;
  private long movedBefore;
  private int notMovedBefore;
  private volatile DrainReport progress = new DrainReport(0, 0);

  Drain(FleetContext fleet, LocalWorkers workers) {
    this.fleet = fleet;
    this.workers = workers;
  }

  /** Idempotent. Notifies the other nodes first, so that they stop moving workers here. */
  synchronized CompletableFuture<DrainReport> start() {
    if (requested == null) {
      var result = new CompletableFuture<DrainReport>();
      requested = result;
      fleet.ports.membership().updateMetadata(NodeMetadata::asLeaving);
      fleet.execute(() -> begin(result));
    }
    return requested.copy();
  }

  synchronized CompletableFuture<DrainReport> startFinal() {
    isFinal = true;
    return start();
  }

  private void begin(CompletableFuture<DrainReport> result) {
    running = result;
    isTimedOut = false;
    movedBefore = workers.moves.movedOut();
    notMovedBefore = workers.notMoved();
    fleet.view.leave(fleet.now());
    timeout = fleet.part.after(TIMEOUT, this::timeOut);
  }

  /** Returns false if the node is not drained. */
  synchronized boolean cancel() {
    if (isFinal) {
      throw new IllegalStateException(
          "expected a drained node, got: " + fleet.self + ", which is shutting down");
    }
    var result = requested;
    if (result == null) {
      return false;
    }
    requested = null;
    fleet.execute(
        () -> {
          running = null;
          var _ = timeout.cancel();
          progress = new DrainReport(0, 0);
          fleet.view.stay(fleet.now());
          result.cancel(false);
        });
    fleet.ports.membership().updateMetadata(metadata -> metadata.withLeaving(false));
    return true;
  }

  void timeOut() {
    isTimedOut = true;
    tick();
  }

  boolean isRunning() {
    return running != null;
  }

  DrainReport progress() {
    return progress;
  }

  void tick() {
    var result = running;
    if (result == null) {
      return;
    }
    List<LocalWorker> stuck = workers.all().stream().filter(this::cannotMove).toList();
    if (!stuck.isEmpty()) {
      log(stuck);
      stuck.forEach(worker -> worker.stop(new ExitReason.NodeLeaving(fleet.self), false));
    }
    int moved = (int) (workers.moves.movedOut() - movedBefore);
    progress = new DrainReport(moved, workers.notMoved() - notMovedBefore);
    if (workers.all().isEmpty()) {
      running = null;
      fleet.after(LINGER, () -> result.complete(progress));
    }
  }

  private boolean cannotMove(LocalWorker worker) {
    return (isTimedOut && worker.state != LocalWorker.State.STOPPING)
        || (worker.state.local == Local.RUNNING
            && fleet.view.place(worker.type.alias(), worker.name).isEmpty());
  }

  private void log(List<LocalWorker> stuck) {
    if (fleet.view.isAlone()) {
      LOG.info(
          "{}: stopping {} workers because the last node is leaving", fleet.self, stuck.size());
      return;
    }
    LOG.warn(
        "{}: could not move these workers; they stop here and restart elsewhere: {}{}",
        fleet.self,
        stuck.stream()
            .limit(LOGGED_MAX)
            .map(worker -> worker.name + " (" + worker.notMovedReason + ")")
            .collect(Collectors.joining(", ")),
        stuck.size() > LOGGED_MAX ? " and " + (stuck.size() - LOGGED_MAX) + " more" : "");
  }
}
