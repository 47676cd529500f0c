package io.roster.node.fleet.internal.host.report;

import io.roster.core.identity.Pid;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.Ending.Cause;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.names.internal.history.OwnerNote;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Passes what happens to the activations of this node on to names, counters and other nodes. */
public record ActivationReports(
    NameReports names,
    RunningWorkers running,
    Consumer<ShardTraffic> toAllNodes,
    FailureLog log,
    NameHistory history)
    implements ActivationPorts.Listener {
  private static final Logger LOG = Loggers.of(ActivationReports.class);

  @Override
  public void onNamed(Activation worker, Pid process, long term, long startMicros) {
    names.add(new WorkerNames.Update(worker.name(), process.serial(), term, startMicros));
  }

  @Override
  public void onUnnamed(Activation worker, Pid process, Optional<Pid> successor) {
    successor.ifPresentOrElse(
        next -> names.removeMoved(worker.name(), process, next),
        () -> names.remove(worker.name(), process));
  }

  @Override
  public boolean isNamed(Activation worker) {
    return names.table.whereis(worker.name()).isPresent();
  }

  @Override
  public void onStarted(Activation worker, boolean isNew) {
    running.onStarted(worker, !isNew);
    if (isNew) {
      reportFirstStart(worker, worker.pid().serial(), "");
    }
  }

  private void reportFirstStart(Activation worker, long serial, String failure) {
    if (worker.isDeclared()) {
      names.reportStart(
          new ShardTraffic.FirstStart(
              worker.name(), worker.ownership().generation(), serial, failure));
    }
  }

  @Override
  public void onRestarted(Activation worker, ExitReason reason) {
    running.onRestarted(worker, reason);
  }

  @Override
  public void onFailedStart(Activation worker, ExitReason reason, String why, boolean hasNeverRun) {
    onWarning(worker, "cannot start", why);
    running.onFailedStart(worker, why, hasNeverRun);
    if (hasNeverRun && worker.isDeclared()) {
      toAllNodes.accept(
          new ShardTraffic.StartFailed(
              worker.name(), worker.ownership().generation(), reason.toString()));
    }
  }

  @Override
  public void onMergeTried(Kept state, boolean isMerged) {
    history.triedMerge(
        state.name(),
        OwnerNote.ofState(state.id(), state.node(), state.sinceMillis()),
        isMerged ? OwnerEnd.MERGED : OwnerEnd.KEPT);
    if (!isMerged) {
      log.warn(
          LOG,
          state.type() + " has a kept state",
          "worker %s: its state %s from node %s is kept, not merged: see 'roster conflicts'"
              .formatted(state.name(), state.id(), state.node()),
          null);
    }
  }

  @Override
  public void onRejected(Activation worker, Change.Result result) {
    if (result == Change.Result.CONFLICT) {
      onWarning(
          worker,
          "its stored version has changed, as after a restore or a split",
          "it starts again");
    } else {
      onWarning(worker, "the store has refused its state", "it starts again with the last one");
    }
  }

  @Override
  public void onWarning(Activation worker, String what, String detail) {
    log.warn(
        LOG,
        worker.ownership().type() + " " + what,
        "worker %s: %s: %s".formatted(worker.name(), what, detail),
        null);
  }

  @Override
  public void onExited(Activation worker, Cause cause, ExitReason reason, boolean hasServed) {
    running.onExited(worker, cause, reason, hasServed);
  }

  @Override
  public void onDeleted(Activation worker, Optional<String> startFailure) {
    running.forget(worker.name());
    startFailure.ifPresent(failure -> reportFirstStart(worker, 0, failure));
  }
}
