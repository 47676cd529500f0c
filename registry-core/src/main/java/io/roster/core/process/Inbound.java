package io.roster.core.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.Relations.Watch;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;

/** Applies the signals of other nodes' processes to those of this node. Thread-safe. */
final class Inbound {

  private final ProcessSystem system;

  Inbound(ProcessSystem system) {
    this.system = system;
  }

  SendResult take(Pid from, Destination to, Signal signal) {
    return switch (signal) {
      case Signal.Message message -> system.send(from, to, content(to, message));
      case Signal.Exit(Pid sender, ExitReason reason, boolean byLink) -> {
        system
            .find(to)
            .ifPresent(
                cell -> {
                  if (byLink) {
                    system.remote().links().forget(cell.pid(), sender);
                    system.exits().linkBroken(cell, sender, reason);
                  } else {
                    system.exits().signal(cell, sender, reason);
                  }
                });
        yield SendResult.delivered();
      }
      case Signal.Stop stop -> {
        system.find(to).ifPresent(cell -> system.exits().stop(cell, stop));
        yield SendResult.delivered();
      }
      case Signal.Link(Pid sender) -> system.remote().links().linkArrived(sender, to);
      case Signal.Unlink(Pid sender, long id) -> {
        if (to instanceof Pid pid) {
          system.remote().links().unlinkArrived(sender, pid, id);
        }
        yield SendResult.delivered();
      }
      case Signal.Unlinked(Pid sender, long id) -> {
        if (to instanceof Pid pid) {
          system.remote().links().unlinkedArrived(sender, pid, id);
        }
        yield SendResult.delivered();
      }
      case Signal.Monitor(Ref ref) -> acceptMonitor(ref, to);
      case Signal.Demonitor(Ref ref) -> {
        system.remote().watcherGone(ref).ifPresent(cell -> cell.removeWatcher(ref));
        yield SendResult.delivered();
      }
      case Signal.Down down -> {
        system.deliver(from, down);
        yield SendResult.delivered();
      }
    };
  }

  /** A call stays a {@link Signal.Message}, so that it can be dropped; others are unwrapped. */
  private Object content(Destination to, Signal.Message message) {
    if (to instanceof Alias) {
      return message.body();
    }
    // A monitor of another process says nothing: the reply handle was passed on in a message.
    Ref monitor = message.monitor();
    boolean isMonitored = monitor != null && system.remote().isWatched(monitor, to);
    Signal.Message known = isMonitored ? message : message.withMonitor(null);
    return isMonitored || message.hasDeadline() || message.isTraced() ? known : message.body();
  }

  private SendResult acceptMonitor(Ref ref, Destination to) {
    ProcessCell cell = system.ties().watched(to).orElse(null);
    if (cell != null) {
      system.remote().watchedFrom(ref, cell);
      if (cell.addWatcher(ref, new Watch(null, to)).isEmpty()) {
        return SendResult.delivered();
      }
      var _ = system.remote().watcherGone(ref);
    }
    ExitReason reason = system.ties().reasonForAbsent(to);
    Pid from = to instanceof Pid pid ? pid : system.outside();
    return system.router().route(from, ref.node().name(), new Signal.Down(ref, to, reason));
  }
}
