package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a {@link WorkerMachine} starts with.
 *
 * @param name the worker
 * @param self its process
 * @param generation its declaration
 * @param isNew whether no worker of this declaration has run yet, so that a record that is missing
 *     is not a lost one
 * @param durability when its state is stored
 * @param epochs makes epochs that are greater than a given one and never used twice
 * @param isUp whether another node, in this very start, is a member of the cluster; false for this
 *     node
 * @param offer the move that brings the worker here; empty if it starts
 */
public record WorkerSetup(
    ProcessName name,
    Pid self,
    long generation,
    boolean isNew,
    Durability durability,
    Epochs epochs,
    Predicate<NodeId> isUp,
    Optional<MoveMessage.Offer> offer) {

  /** Makes epochs for one start of a node. */
  @FunctionalInterface
  public interface Epochs {
    /** An epoch above {@code previous}. */
    Epoch next(Optional<Epoch> previous);
  }

  /** Whether a record in this state may be opened for the worker. */
  boolean mayReplace(RecordAnswer.Held held) {
    if (held.generation() != generation) {
      return held.generation() < generation;
    }
    return switch (held.status()) {
      case OPEN -> !isUp.test(held.epoch().node());
      case CLOSED -> true;
      case ENDED -> false;
    };
  }
}
