package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Tells whether a leave, a conflict, a move or a lost quorum is a process's own. The exit reason
 * cannot, because links pass it on unchanged, and so do processes that trap exits. Guarded like its
 * {@link Relations}.
 */
public final class ExitOrigin {

  /** Beyond this, the oldest is forgotten. The owner of a lock can survive any number of losses. */
  public static final int OWN_MAX = 1_024;

  /** How many of the latest moves of others a process remembers. */
  public static final int MOVES_MAX = 1_024;

  private static final ExitReason ANOTHER_MOVED =
      new ExitReason.Shutdown("a linked or monitored process has moved");

  /** A message to a supervisor, before the child's exit: its reason is that of another process. */
  public record Foreign(Pid child) {}

  private final ArrayDeque<ExitReason> own = new ArrayDeque<>(0);
  private final ArrayDeque<ExitReason> moves = new ArrayDeque<>(0);
  private boolean hasSeenOthers;
  private boolean isSupervisor;

  ExitOrigin() {}

  /** From now on, the process gets {@link Foreign} for the processes that it has started. */
  public static void reportTo(ProcessContext supervisor) {
    ProcessRuntime.of(supervisor.system())
        .find(supervisor.pid())
        .ifPresent(cell -> cell.update(it -> it.origin().isSupervisor = true));
  }

  /** The reason came through a link or a monitor. The caller holds the lock. */
  static void onSeen(Relations relations, ExitReason reason) {
    if (matters(reason)) {
      relations.origin().hasSeenOthers = true;
    } else if (reason instanceof ExitReason.Moved) {
      add(relations.origin().moves, reason, MOVES_MAX);
    }
  }

  /**
   * A process that stops with the move of another process has not moved. With that reason, its
   * messages and monitors would go to the other's successor.
   */
  static ExitReason corrected(ProcessCell cell, ExitReason reason) {
    return reason instanceof ExitReason.Moved
            && cell.withRelations(it -> it.hasOrigin() && it.origin().moves.contains(reason))
        ? ANOTHER_MOVED
        : reason;
  }

  /** The reason was sent to this process in particular. */
  static void onAddressed(ProcessCell cell, ExitReason reason) {
    if (matters(reason)) {
      cell.update(it -> add(it.origin().own, reason, OWN_MAX));
    }
  }

  private static void add(ArrayDeque<ExitReason> latest, ExitReason reason, int max) {
    if (latest.size() == max) {
      latest.removeFirst();
    }
    latest.addLast(reason);
  }

  /** Must precede the signals of links and monitors. */
  static void onExit(ProcessCell cell, Relations relations, ExitReason reason) {
    if (reason.equals(ANOTHER_MOVED) || (matters(reason) && relations.origin().isForeign(reason))) {
      supervisorOf(cell).ifPresent(it -> it.offerSystem(new Foreign(cell.pid())));
    }
  }

  private static Optional<ProcessCell> supervisorOf(ProcessCell cell) {
    return cell.parent()
        .flatMap(cell.system()::find)
        .filter(parent -> parent.withRelations(it -> it.hasOrigin() && it.origin().isSupervisor));
  }

  private boolean isForeign(ExitReason reason) {
    return hasSeenOthers && !own.contains(reason);
  }

  private static boolean matters(ExitReason reason) {
    return reason instanceof ExitReason.NodeLeaving
        || reason instanceof ExitReason.NameConflict
        || reason instanceof ExitReason.QuorumLost;
  }
}
