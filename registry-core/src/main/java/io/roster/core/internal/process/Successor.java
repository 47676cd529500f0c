package io.roster.core.internal.process;

import io.roster.core.identity.Ref;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.hook.MonitorEvent;
import io.roster.core.internal.process.Mailbox.SystemTask;
import io.roster.core.internal.process.Relations.Watcher;
import io.roster.core.signal.Signal;
import java.util.function.Predicate;

/**
 * The process that takes over the messages and calls of one that exits. See {@link
 * HostedProcess#exitToSuccessor}.
 */
record Successor(ProcessCell cell, Predicate<Ref> isCall) {

  /** {@code relations} are those of the process {@code exited}. They keep only its monitors. */
  void inherit(ProcessCell exited, Relations relations) {
    Boundary boundary = exited.boundary();
    if (boundary != null) {
      cell.setBoundary(boundary);
    }
    relations
        .watchers()
        .toMap()
        .forEach(
            (key, watcher) -> {
              if (inheritCall(exited, key, watcher)) {
                relations.watchers().remove(key);
              }
            });
    Request current = exited.runner().current();
    if (current != null) {
      current.watch(cell);
    }
    exited.mailbox().moveTo(cell.mailbox(), Successor::isInherited);
    cell.wake(false);
  }

  private boolean inheritCall(ProcessCell exited, Object key, Object watcher) {
    if (watcher instanceof Request request && request.followsServer()) {
      request.watch(cell);
      return true;
    }
    return watcher instanceof Watcher remote
        && remote.watcher() == null
        && (remote.isCall() || isCall.test((Ref) key))
        && cell.system().gateway.moveCall((Ref) key, remote, exited, cell);
  }

  /** Whether an item of a mailbox goes to the next process, after a restart or a move. */
  static boolean isInherited(Object item) {
    return switch (item) {
      case Signal.Down down -> false;
      case Signal.Exit exit -> false;
      case Signal.Stop stop -> false;
      case SystemTask systemTask -> false;
      case MonitorEvent monitorEvent -> false;
      default -> true;
    };
  }
}
