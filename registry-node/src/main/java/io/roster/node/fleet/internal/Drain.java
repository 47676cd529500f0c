package io.roster.node.fleet.internal;

import io.roster.core.signal.ExitReason;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.LocalWorker.Phase;
import io.roster.node.fleet.internal.protocol.Situation.Local;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leaving of this node: every worker moves, or is ended when it cannot or time is up. But for
 * {@link #begin} and {@link #progress}, confined to the fleet's thread.
 */
final class Drain {

  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  /** Workers that one line of the log names. */
  private static final int NAMED_MAX = 20;

  /** What still comes for the old processes is sent on for so long before a drain is over. */
  private static final Duration LINGER = Duration.ofMillis(300);

  private final FleetContext parts;
  private final LocalWorkers workers;
  private final Moves moves;
  private final CompletableFuture<DrainReport> done = new CompletableFuture<>();
  private boolean isRunning;
  private boolean isOverdue;
  private long movedBefore;
  private volatile DrainReport progress = new DrainReport(0, 0);

  Drain(FleetContext parts, LocalWorkers workers, Moves moves) {
    this.parts = parts;
    this.workers = workers;
    this.moves = moves;
  }

  /** Begins, once. The others are told first, so that nobody moves workers here meanwhile. */
  CompletableFuture<DrainReport> begin() {
    parts.ports().membership().updateMetadata(NodeMetadata::asLeaving);
    parts.post(
        () -> {
          if (!isRunning && !done.isDone()) {
            isRunning = true;
            movedBefore = moves.out();
            parts.view().leave(parts.now());
            parts.after(parts.options().pace().drainTimeout(), this::timeOut);
          }
        });
    return done.copy();
  }

  /** Ends every worker that is still here. */
  void timeOut() {
    isOverdue = true;
    tick();
  }

  boolean isRunning() {
    return isRunning;
  }

  /** What has become of the workers until now. */
  DrainReport progress() {
    return progress;
  }

  void tick() {
    if (!isRunning) {
      return;
    }
    var left = new ArrayList<LocalWorker>();
    for (LocalWorker worker : workers.all()) {
      boolean hasNowhereToGo =
          worker.phase.local == Local.RUNNING
              && parts.view().place(worker.type.alias(), worker.name()).isEmpty();
      if (hasNowhereToGo || (isOverdue && worker.phase != Phase.STOPPING)) {
        left.add(worker);
      }
    }
    end(left);
    progress = new DrainReport((int) (moves.out() - movedBefore), workers.leftBehind());
    if (workers.all().isEmpty()) {
      isRunning = false;
      DrainReport report = progress;
      parts.after(LINGER, () -> done.complete(report));
    }
  }

  private void end(List<LocalWorker> left) {
    if (left.isEmpty()) {
      return;
    }
    if (parts.view().isAlone()) {
      LOG.info("{}: leaves as the last node, and {} workers end", parts.selfName(), left.size());
    } else {
      warnOf(left);
    }
    var reason = new ExitReason.NodeLeaving(parts.selfName());
    left.forEach(worker -> workers.stop(worker, reason, false));
  }

  private void warnOf(List<LocalWorker> left) {
    String which =
        left.stream()
            .limit(NAMED_MAX)
            .map(worker -> worker.name() + " (" + worker.whyHere + ")")
            .collect(Collectors.joining(", "));
    LOG.warn(
        "{}: could not move these workers, which end here and start elsewhere: {}{}",
        parts.selfName(),
        which,
        left.size() > NAMED_MAX ? " and " + (left.size() - NAMED_MAX) + " more" : "");
  }
}
