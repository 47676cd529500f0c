package io.roster.node.fleet.internal;

import io.roster.core.signal.ExitReason;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the workers of a leaving node, and stops those that cannot move in time. Confined to the
 * fleet's part, except for {@link #start} and {@link #progress}.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int LOGGED_MAX = 20;

  /** Time to forward late messages for the old processes before the drain completes. */
  private static final Duration LINGER = Duration.ofMillis(300);

  private final FleetContext fleet;
  private final LocalWorkers workers;
  private final CompletableFuture<DrainReport> done = new CompletableFuture<>();
  private boolean isStarted;
  private boolean isRunning;
  private boolean isTimedOut;
  private long movedBefore;
  private volatile DrainReport progress = new DrainReport(0, 0);

  Drain(FleetContext fleet, LocalWorkers workers) {
    this.fleet = fleet;
    this.workers = workers;
  }

  /** Idempotent. Notifies the other nodes first, so that they stop moving workers here. */
  CompletableFuture<DrainReport> start() {
    fleet.ports.membership().updateMetadata(NodeMetadata::asLeaving);
    fleet.execute(
        () -> {
          if (!isStarted) {
            isStarted = true;
            isRunning = true;
            movedBefore = workers.moves.movedOut();
            fleet.view.leave(fleet.now());
            fleet.after(TIMEOUT, this::timeOut);
          }
        });
    return done.copy();
  }

  void timeOut() {
    isTimedOut = true;
    tick();
  }

  boolean isRunning() {
    return isRunning;
  }

  DrainReport progress() {
    return progress;
  }

  void tick() {
    if (!isRunning) {
      return;
    }
    List<LocalWorker> stuck = workers.all().stream().filter(this::cannotMove).toList();
    if (!stuck.isEmpty()) {
      log(stuck);
      stuck.forEach(worker -> worker.stop(new ExitReason.NodeLeaving(fleet.self), false));
    }
    int moved = (int) (workers.moves.movedOut() - movedBefore);
    progress = new DrainReport(moved, workers.notMoved());
    if (workers.all().isEmpty()) {
      isRunning = false;
      fleet.after(LINGER, () -> done.complete(progress));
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
