package io.roster.node.names;

import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.history.NameHistory;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;

/** Stops the local losers of conflicts, and remembers the latest conflicts of all nodes. */
final class NameConflicts {
  private static final Logger LOG = Loggers.of(NameConflicts.class);
  private static final int CONFLICTS_MAX = 10_000;
  private static final int LOSSES_LOGGED = 1_000;
  private static final Duration LOSSES_GAP = Duration.ofSeconds(10);

  private final NamesContext context;
  private final NameHistory history;
  private final Duration grace;

  /** Indexed by the losing registration. Guarded by this. */
  private final RecentMap<RegistrationId, Conflict> conflicts =
      new RecentMap<>(
          EndedShare.CONFLICTS.bytes(),
          (_, it) ->
              Math.max(
                  Math.ceilDiv(EndedShare.CONFLICTS.bytes(), CONFLICTS_MAX),
                  EndedShare.bytesOf(it.name(), it.loser().metadata())
                      + EndedShare.bytesOf(it.name(), it.winner().metadata())));

  // Confined to the names thread.
  private long losses;
  private final LogLimit lossLog;

  NameConflicts(NamesContext context, NameHistory history, Duration grace) {
    this.context = context;
    this.history = history;
    this.grace = grace;
    lossLog = new LogLimit(context.part, LOSSES_GAP);
  }

  void stopLoser(Claim lost, Claim winner) {
    var pid = lost.owner();
    ProcessSystem system = context.system;
    context.writes.flush();
    logLoss(lost, winner);
    if (!lost.isFenced()) {
      history.code.stopping(lost);
      var signal = new ExitReason.NameConflict(lost.name(), winner.owner());
      system.exit(pid, signal);
      Runnable kill =
          () -> {
            ProcessRuntime.of(system).onOverdue(pid, signal);
            system.exit(pid, ExitReason.killed());
          };
      var _ = system.timers().after(grace, kill);
    }
  }

  /** A heal can have a million conflicts. {@link #conflicts} has the latest of them. */
  private void logLoss(Claim lost, Claim winner) {
    if (lossLog.startsSeries("loss")) {
      losses = 0;
    }
    if (++losses <= LOSSES_LOGGED) {
      LOG.info("name {}: {} lost the conflict with {}", lost.name(), lost.owner(), winner.owner());
    } else if (losses % LOSSES_LOGGED == 1) {
      LOG.info("names: more than {} local claims have lost a conflict", losses - 1);
    }
  }

  synchronized void record(Conflict conflict) {
    if (conflicts.get(conflict.loser().id()) == null) {
      conflicts.put(conflict.loser().id(), conflict);
      history.lost(conflict.loser(), conflict.winner());
    }
  }

  synchronized List<Conflict> latest() {
    return List.copyOf(conflicts.view().values());
  }
}
