package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import java.util.ArrayDeque;

/**
 * Tells whether a leave, a conflict or a lost quorum is a process's own. The exit reason cannot,
 * because links pass it on unchanged, and so do processes that trap exits. Guarded like its {@link
 * Relations}.
 */
public final class ExitOrigin {

  /** Beyond this, the oldest is forgotten. The owner of a lock can survive any number of losses. */
  public static final int OWN_MAX = 1_024;

  /** A message to a supervisor, before the child's exit: its reason is that of another process. */
  public record Foreign(Pid child) {}

  private final ArrayDeque<ExitReason> own = new ArrayDeque<>(0);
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
    }
  }

  /** The reason was sent to this process in particular. */
  static void onAddressed(ProcessCell cell, ExitReason reason) {
    if (matters(reason)) {
      cell.update(it -> it.origin().addOwn(reason));
    }
  }

  private void addOwn(ExitReason reason) {
    if (own.size() == OWN_MAX) {
      own.removeFirst();
    }
    own.addLast(reason);
  }

  /** Must precede the signals of links and monitors. */
  static void onExit(ProcessCell cell, Relations relations, ExitReason reason) {
    if (matters(reason) && relations.origin().isForeign(reason)) {
      cell.parent()
          .flatMap(cell.system()::find)
          .filter(parent -> parent.withRelations(it -> it.hasOrigin() && it.origin().isSupervisor))
          .ifPresent(parent -> parent.offerSystem(new Foreign(cell.pid())));
    }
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
