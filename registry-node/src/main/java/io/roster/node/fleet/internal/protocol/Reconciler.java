package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import java.util.Optional;

/**
 * What one node does about one worker. Every node asks this when something about the worker has
 * changed, and at intervals. Two nodes whose views differ may both start a worker: its record lets
 * one of them run it.
 */
public final class Reconciler {

  private Reconciler() {}

  /** What to do. */
  public sealed interface Action {

    /** All is well, or somebody else's business, or not to be decided now. */
    record Nothing() implements Action {}

    /** Start it here. */
    record Start() implements Action {}

    /** End it here: it is no longer wanted, or in another generation. */
    record Stop() implements Action {}

    /**
     * Move it.
     *
     * @param to the node that it belongs on
     */
    record Move(NodeName to) implements Action {}

    /** Wish for it no longer: it ran once and was to run only once. */
    record Forget() implements Action {}
  }

  private static final Action NOTHING = new Action.Nothing();

  /** What the node of {@code view} does about {@code wish}. */
  public static Action decide(DesiredWorker wish, Situation worker, Situation.View view) {
    boolean isCurrent = wish.isDesired() && wish.generation() == worker.generation();
    return switch (worker.local()) {
      case NONE -> wish.isDesired() ? missing(wish, worker, view) : NOTHING;
      case STARTING -> isCurrent ? NOTHING : new Action.Stop();
      case RUNNING -> isCurrent ? running(worker, view) : new Action.Stop();
      case ENDING -> NOTHING;
    };
  }

  private static Action running(Situation worker, Situation.View view) {
    boolean mayMove = worker.isDue() && (view.mayMove() || view.isLeaving());
    return worker
        .belongsOn()
        .filter(to -> mayMove && !to.equals(view.self()))
        .<Action>map(Action.Move::new)
        .orElse(NOTHING);
  }

  private static Action missing(DesiredWorker wish, Situation worker, Situation.View view) {
    boolean isOurs = worker.belongsOn().equals(Optional.of(view.self())) && !view.isLeaving();
    if (!isOurs || worker.isNamed() || !view.mayStart()) {
      return NOTHING;
    }
    if (worker.isTemporary() && wish.status() != Status.WANTED) {
      return new Action.Forget();
    }
    return worker.isDue() ? new Action.Start() : NOTHING;
  }
}
