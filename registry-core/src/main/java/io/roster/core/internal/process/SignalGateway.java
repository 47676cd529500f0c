package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.carrier.Carriers;
import io.roster.core.internal.collection.RemoteExits;
import io.roster.core.internal.hook.RemoteRouter;
import io.roster.core.internal.process.Relations.Watcher;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives signals from the network layer and tracks monitors between nodes. Thread-safe: the
 * thread that removes a monitor from its map acts on it.
 */
public final class SignalGateway {

  private final ProcessRuntime system;
  private final RemoteExits exits = new RemoteExits();

  /** Monitors of remote processes. The watcher is a {@link ProcessCell} or a {@link Request}. */
  private final ConcurrentHashMap<Ref, Outgoing> outgoing = new ConcurrentHashMap<>();

  /** Monitors that remote processes have on local ones. */
  private final ConcurrentHashMap<Ref, ProcessCell> incoming = new ConcurrentHashMap<>();

  private record Outgoing(Destination to, Object watcher) {

    /** A server can fail a call, and keep running. */
    boolean isCall() {
      return watcher instanceof Request request && !request.isWatch();
    }
  }

  SignalGateway(ProcessRuntime system) {
    this.system = system;
  }

  public static SignalGateway of(ProcessSystem system) {
    return ProcessRuntime.of(system).gateway;
  }

  /** The exits that {@link #deliver} has reported to links and monitors. */
  public RemoteExits exits() {
    return exits;
  }

  /** Sets the router for outgoing signals. */
  public void connect(RemoteRouter router) {
    system.router = router;
  }

  /** Delivers a signal on behalf of {@code from}, regardless of the calling process. */
  public SendResult deliver(Pid from, Destination to, Signal signal) {
    switch (signal) {
      case Signal.Message message -> {
        return deliver(from, to, message, 0);
      }
      case Signal.Link(Pid peer) -> {
        return system.remoteLinks.linkArrived(peer, to);
      }
      case Signal.Monitor(Ref ref) -> {
        return acceptMonitor(ref, to, false);
      }
      case Signal.Exit exit -> system.find(to).ifPresent(cell -> acceptExit(cell, exit));
      case Signal.Stop stop -> system.find(to).ifPresent(cell -> system.exits.stop(cell, stop));
      case Signal.Unlink(Pid peer, long id) when to instanceof Pid pid ->
          system.remoteLinks.unlinkArrived(peer, pid, id);
      case Signal.Unlinked(Pid peer, long id) when to instanceof Pid pid ->
          system.remoteLinks.unlinkedArrived(peer, pid, id);
      case Signal.Unlink unlink -> {}
      case Signal.Unlinked unlinked -> {}
      case Signal.Demonitor(Ref ref) -> demonitor(ref);
      case Signal.Down down -> deliver(from, down);
    }
    return SendResult.delivered();
  }

  /** Like {@link #deliver} for a message, but it never yields, so a lock may be held. */
  public SendResult offer(Destination to, Signal.Message message) {
    return offer(to, message, 0, false);
  }

  /**
   * A message that {@code isAdmitted} passes the limits of a local process, like one of its own.
   */
  public SendResult offer(
      Destination to, Signal.Message message, int encodedBytes, boolean isAdmitted) {
    Pid from = isAdmitted && to instanceof Pid pid ? pid : system.outside;
    return system.sender.sendAtOnce(from, to, content(to, message), false, encodedBytes);
  }

  /** See {@link RemoteRouter#forward}. The caller's monitor stays behind. */
  public SendResult forward(Pid from, Pid to, Signal.Message message, double fillMax) {
    Carriers.step();
    return system.router.forward(from, to, message.withMonitor(null), fillMax);
  }

  /** Queues a message that the host of a local process sends to it. It never yields either. */
  public void inform(Pid to, Object message) {
    var unused = system.sender.sendAtOnce(to, to, message, false, ProcessCell.WEIGHTLESS);
  }

  /** Ends a local process with {@code reason}, even if it traps exits. */
  public void terminate(Pid pid, ExitReason reason) {
    system
        .find(pid)
        .ifPresent(
            cell -> {
              ExitOrigin.onAddressed(cell, reason);
              system.exits.terminate(cell, reason);
            });
  }

  /** The request that waits for a reply to {@code alias}. */
  public Optional<Request> request(Alias alias) {
    return system.aliases.request(alias);
  }

  /**
   * Accepts the monitor of a remote caller. Unlike other monitors, it passes to a {@link
   * Exits.Successor}.
   */
  public void acceptCall(Ref monitor, Destination to) {
    var unused = acceptMonitor(monitor, to, true);
  }

  /** Delivers a message that had this size on the network; zero if it is local. */
  public SendResult deliver(Pid from, Destination to, Signal.Message message, int encodedBytes) {
    Carriers.step();
    return system.sender.sendAtOnce(from, to, content(to, message), false, encodedBytes);
  }

  public void deliver(Pid from, Signal.Down down) {
    deliver(from, down, false);
  }

  /** See {@link RemoteRouter#reportExit}. */
  public void deliverExit(Pid from, Signal.Down down) {
    deliver(from, down, true);
  }

  private void deliver(Pid from, Signal.Down down, boolean isExit) {
    Outgoing monitor = outgoing.get(down.ref());
    // A restarted node replies for the processes of its earlier run, whose serials it uses again.
    if (monitor != null && leadsTo(monitor.to, from.node()) && (isExit || !monitor.isCall())) {
      noteExit(from, down.reason());
    }
    down(
        down.ref(),
        down.reason(),
        down.object() instanceof Pid pid
            && pid.equals(Pid.outside(pid.node()))
            && down.reason() instanceof ExitReason.NoProcess);
  }

  /**
   * Removes a remote caller's monitor before the reply to {@code alias} is sent. If this returns
   * true, the caller's node must call {@link #forgetMonitor}.
   */
  public boolean endMonitor(Alias alias) {
    return demonitor(new Ref(alias.node(), alias.id())) != null;
  }

  public void forgetMonitor(Alias alias) {
    outgoing.remove(new Ref(alias.node(), alias.id()));
  }

  /** The body of the request that waits for a reply to {@code alias}. */
  public Optional<Object> requestBody(Alias alias) {
    return system.aliases.request(alias).map(Request::body);
  }

  /** Fails a request that another node rejected. Returns whether it was still pending. */
  public boolean refuse(Alias alias, SendResult why) {
    Request request = system.aliases.request(alias).orElse(null);
    if (request == null
        && outgoing.get(new Ref(alias.node(), alias.id()))
            instanceof Outgoing(var to, Request monitoring)) {
      request = monitoring; // its message has no reply handle, so the alias was never created
    }
    return request != null && request.complete(new Request.Outcome.Refused(why));
  }

  /** Tells a caller on any node that the local {@code server} does not run its call. */
  public void refuseCall(Pid server, Alias call, SendResult why) {
    if (system.isHere(call)) {
      var unused = refuse(call, why);
    } else {
      system.router.refuse(server, call, why);
    }
  }

  /** Fails a request that certainly does not run. */
  public void refuseUnsent(Alias alias, String why) {
    system.aliases.request(alias).ifPresent(it -> it.complete(new Request.Outcome.NotSent(why)));
  }

  /** The process that now gets the messages to {@code pid}. */
  public Pid latest(Pid pid) {
    return system.movedTo(pid).orElse(pid);
  }

  /** Fails a request that may have run, but whose reply cannot be delivered. */
  public void replyLost(Alias alias, String why) {
    var reason = new ExitReason.Crashed(why);
    system.aliases.request(alias).ifPresent(request -> request.serverEnded(alias, reason));
  }

  /** A process that has moved keeps its names for a moment, and its messages are forwarded. */
  private void noteExit(Pid pid, ExitReason reason) {
    if (!(reason instanceof ExitReason.Moved)) {
      exits.add(pid);
    }
  }

  private void acceptExit(ProcessCell cell, Signal.Exit exit) {
    if (exit.byLink()) {
      noteExit(exit.from(), exit.reason());
      system.remoteLinks.forget(cell.pid(), exit.from());
      system.exits.linkBroken(cell, exit.from(), exit.reason());
    } else {
      system.exits.signal(cell, exit.from(), exit.reason());
    }
  }

  /** Keeps the envelope of a call, so that the call can expire. Unwraps other messages. */
  private Object content(Destination to, Signal.Message message) {
    if (to instanceof Alias) {
      return message.body();
    }
    // Ignore a monitor of a different process: the reply handle was passed on in a message.
    Ref monitor = message.monitor();
    ProcessCell monitored = monitor == null ? null : incoming.get(monitor);
    boolean isMonitored =
        monitored != null
            && (monitored.equals(system.receiver(to))
                || system.movedTo(to).filter(monitored.pid()::equals).isPresent());
    Signal.Message known = isMonitored ? message : message.withMonitor(null);
    return isMonitored || message.hasDeadline() || message.isTraced() ? known : message.body();
  }

  private SendResult acceptMonitor(Ref ref, Destination to, boolean isCall) {
    ProcessCell cell = system.linker.resolve(to).orElse(null);
    if (cell != null) {
      incoming.put(ref, cell);
      if (cell.addWatcher(ref, new Watcher(null, to, isCall)).isEmpty()) {
        return SendResult.delivered();
      }
      incoming.remove(ref);
    }
    ExitReason reason = system.linker.reasonForAbsent(to);
    if (isCall && reason instanceof ExitReason.Moved(Pid next) && system.isAlive(next)) {
      return acceptMonitor(ref, next, true);
    }
    Pid from = to instanceof Pid pid ? pid : system.outside;
    // A monitored process can exit with NoProcess too, so the pid of no process marks a miss.
    // Watchers never see it: their node keeps the object of each monitor.
    Destination object = !isCall && reason instanceof ExitReason.NoProcess ? system.outside : to;
    var down = new Signal.Down(ref, object, reason);
    system.exits.afterRelease(from, () -> system.router.reportExit(from, down));
    return SendResult.delivered();
  }

  private @Nullable ProcessCell demonitor(Ref ref) {
    ProcessCell cell = incoming.remove(ref);
    if (cell != null) {
      cell.removeWatcher(ref);
    }
    return cell;
  }

  /** Passes a remote caller's monitor to a successor. Returns false if the successor has exited. */
  boolean moveCall(Ref ref, Watcher watcher, ProcessCell from, ProcessCell successor) {
    if (successor.addWatcher(ref, new Watcher(null, watcher.object(), true)).isPresent()) {
      return false;
    }
    if (!incoming.replace(ref, from, successor)) {
      successor.removeWatcher(ref);
    }
    return true;
  }

  /** Fires a remote caller's monitor although the server keeps running. False if there is none. */
  boolean failCall(Ref ref, ExitReason reason) {
    ProcessCell cell = demonitor(ref);
    if (cell != null) {
      var down = new Signal.Down(ref, cell.pid(), reason);
      var unused = system.router.route(cell.pid(), ref.node().name(), down);
    }
    return cell != null;
  }

  void sendDown(Pid from, Signal.Down down) {
    incoming.remove(down.ref());
    system.router.reportExit(from, down);
  }

  private void down(Ref ref, ExitReason reason, boolean isMiss) {
    Outgoing monitor = outgoing.remove(ref);
    if (monitor == null) {
      return;
    }
    if (monitor.watcher instanceof Request request) {
      request.serverEnded(monitor.to, reason);
    } else if (isMiss) {
      system.linker.monitorMissed((ProcessCell) monitor.watcher, ref, monitor.to);
    } else {
      system.linker.monitorFired((ProcessCell) monitor.watcher, ref, reason);
    }
  }

  void unwatch(Ref ref, Pid from) {
    Outgoing monitor = outgoing.remove(ref);
    if (monitor != null) {
      var unused = system.router.route(from, monitor.to, new Signal.Demonitor(ref));
    }
  }

  SendResult watch(Ref ref, Destination to, Pid from, Object watcher) {
    return watch(
        ref, to, from, watcher, () -> system.router.route(from, to, new Signal.Monitor(ref)));
  }

  /** Records a monitor of a remote process. {@code send} sends it, alone or with a call. */
  SendResult watch(Ref ref, Destination to, Pid from, Object watcher, Supplier<SendResult> send) {
    outgoing.put(ref, new Outgoing(to, watcher));
    SendResult sent = send.get();
    if (!(sent instanceof SendResult.Delivered)) {
      outgoing.remove(ref);
    } else if (!outgoing.containsKey(ref)) {
      // A concurrent Demonitor may have been sent before the Monitor.
      var unused = system.router.route(from, to, new Signal.Demonitor(ref));
    }
    return sent;
  }

  boolean isActive(Ref ref) {
    return incoming.containsKey(ref);
  }

  /** Fires all links and monitors to {@code node} with {@code NoConnection}. */
  public void nodeDown(NodeId node) {
    var reason = new ExitReason.NoConnection(node.name());
    incoming.forEach(
        (ref, cell) -> {
          if (ref.node().equals(node) && incoming.remove(ref, cell)) {
            cell.removeWatcher(ref);
          }
        });
    outgoing.forEach(
        (ref, known) -> {
          if (leadsTo(known.to, node)) {
            down(ref, reason, false);
          }
        });
    system.remoteLinks.nodeDown(node, reason);
  }

  private static boolean leadsTo(Destination to, NodeId node) {
    return to instanceof Pid(NodeId of, long serial)
        ? of.equals(node)
        : to.nodeName().equals(node.name());
  }

  int size() {
    return outgoing.size() + incoming.size();
  }
}
