package io.roster.node.fleet.internal.protocol;

import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import java.util.Optional;

/**
 * Decides what one node does about one worker. Two nodes with different views may both start a
 * worker; its record lets only one of them run it.
 */
public final class Reconciler {
  public enum Action {
    NOTHING,
    START,
    STOP,
    /** Move the worker to {@link Situation#belongsOn}. */
    MOVE,
    /** A temporary worker has already run. */
    MARK_STOPPED
  }

  private Reconciler() {}

  public static Action decide(DesiredWorker desired, Situation worker, Situation.View view) {
    boolean isCurrent = desired.isDesired() && desired.generation() == worker.generation();
    return switch (worker.local()) {
      case NONE -> desired.isDesired() ? missing(desired, worker, view) : Action.NOTHING;
      case STARTING -> isCurrent ? Action.NOTHING : Action.STOP;
      case RUNNING -> isCurrent ? running(worker, view) : Action.STOP;
      case ENDING -> Action.NOTHING;
    };
  }

  private static Action running(Situation worker, Situation.View view) {
    boolean mayMove = worker.isDue() && (view.mayMove() || view.isLeaving());
    boolean isMisplaced = worker.belongsOn().filter(node -> !node.equals(view.self())).isPresent();
    return mayMove && isMisplaced ? Action.MOVE : Action.NOTHING;
  }

  private static Action missing(DesiredWorker desired, Situation worker, Situation.View view) {
    boolean isOurs = worker.belongsOn().equals(Optional.of(view.self())) && !view.isLeaving();
    if (!isOurs || worker.isNamed() || !view.mayStart()) {
      return Action.NOTHING;
    }
    if (worker.isTemporary() && desired.status() != Status.NEW) {
      return Action.MARK_STOPPED;
    }
    return worker.isDue() ? Action.START : Action.NOTHING;
  }
}
