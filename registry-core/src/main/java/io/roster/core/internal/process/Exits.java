package io.roster.core.internal.process;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.holder.ProcessHolders;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.hook.MonitorEvent;
import io.roster.core.internal.process.Mailbox.SystemTask;
import io.roster.core.internal.process.Relations.MonitorTarget;
import io.roster.core.internal.process.Relations.Watcher;
import io.roster.core.process.CrashDetail;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.ProcessExited;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.SendResult;
import io.roster.core.process.TraceEvent;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Terminates processes immediately, on the calling thread. Thread-safe. */
final class Exits {

  /*
   * The order is guaranteed: mark the process dead, release its names and keys, remove it from the
   * table, fire links and monitors, notify the starter. So the receiver of a Down can reuse the
   * name. A link or monitor that is set in between fires with the others.
   */

  private final ProcessRuntime system;

  /** Counts the exits in progress: a process leaves the table before its monitors fire. */
  private final LongAdder finishing = new LongAdder();

  /** The links and monitors that have found a process dead before it had released its names. */
  private final Map<Pid, List<Runnable>> late = new ConcurrentHashMap<>();

  private record PendingExit(ProcessCell cell, ExitReason reason) {}

  /** Linked processes that exit next. Lazily allocated; recursion would overflow the stack. */
  private static final class Cascade {

    private @Nullable ArrayDeque<PendingExit> queue;

    void add(PendingExit next) {
      if (queue == null) {
        queue = new ArrayDeque<>();
      }
      queue.add(next);
    }

    @Nullable PendingExit poll() {
      return queue == null ? null : queue.poll();
    }
  }

  Exits(ProcessRuntime system) {
    this.system = system;
  }

  /** Terminates {@code cell}, unless it is dead, and propagates the exit over its links. */
  void terminate(ProcessCell cell, ExitReason reason) {
    finishing.increment();
    try {
      var pending = new Cascade();
      finish(cell, ExitOrigin.corrected(cell, reason), pending);
      drain(pending);
    } finally {
      finishing.decrement();
    }
  }

  /**
   * Runs {@code report}, which says that the local {@code absent} does not run. If its exit is in
   * progress, the exiting thread does that after the exit hooks.
   */
  void afterRelease(Destination absent, Runnable report) {
    ProcessCell cell = absent instanceof Pid ? system.receiver(absent) : null;
    if (cell == null || cell.isAlive()) {
      report.run();
      return;
    }
    late.compute(
        cell.pid(),
        (pid, present) -> {
          List<Runnable> all = present == null ? new ArrayList<>() : present;
          all.add(report);
          return all;
        });
    if (system.receiver(absent) == null) {
      reportLate(cell.pid());
    }
  }

  private void reportLate(Pid pid) {
    List<Runnable> reports = late.remove(pid);
    if (reports != null) {
      reports.forEach(Runnable::run);
    }
  }

  boolean isFinishing() {
    return finishing.sum() != 0;
  }

  private void drain(Cascade pending) {
    for (PendingExit next = pending.poll(); next != null; next = pending.poll()) {
      finish(next.cell, next.reason, pending);
    }
  }

  private void finish(ProcessCell cell, ExitReason reason, Cascade pending) {
    Optional<Relations> died =
        reason instanceof ExitReason.Moved(Pid to) ? move(cell, to) : cell.die(reason);
    died.ifPresent(relations -> release(cell, reason, relations, pending));
  }

  /** Forwards the queued messages of a moved process before any later messages. */
  private Optional<Relations> move(ProcessCell cell, Pid to) {
    return system.forwards.whileMoving(
        cell.pid(),
        () -> {
          Optional<Relations> relations = cell.die(new ExitReason.Moved(to));
          if (relations.isPresent()) {
            forwardMailbox(cell, to);
            system.forwards.add(cell.pid(), to);
          }
          return relations;
        });
  }

  /** Like {@link #terminate}, on the process's own thread, but its messages and calls survive. */
  void succeed(
      ProcessCell cell, ExitReason reason, Successor successor, Consumer<Pid> onInherited) {
    finishing.increment();
    try {
      var pending = new Cascade();
      handOver(cell, reason, successor)
          .ifPresentOrElse(
              relations -> {
                onInherited.accept(successor.cell().pid());
                release(cell, reason, relations, pending);
              },
              () -> finish(successor.cell(), ExitReason.killed(), pending));
      drain(pending);
    } finally {
      finishing.decrement();
    }
  }

  private Optional<Relations> handOver(ProcessCell cell, ExitReason reason, Successor successor) {
    MailboxBacklog backlog = cell.backlog();
    return system.forwards.whileMoving(
        cell.pid(),
        () -> {
          Optional<Relations> relations = cell.die(reason);
          if (relations.isPresent()) {
            cell.markInherited();
            backlog.owner = successor.cell();
            successor.cell().mailbox().backlog = backlog;
            successor.inherit(cell, relations.get());
            system.forwards.add(cell.pid(), successor.cell().pid());
          }
          return relations;
        });
  }

  private void release(ProcessCell cell, ExitReason reason, Relations relations, Cascade pending) {
    Pid pid = cell.pid();
    watchForZombie(cell, reason, Optional.ofNullable(relations.label())); // before its names go
    boolean hasRelations = !relations.equals(Relations.NONE);
    if (hasRelations) {
      free(cell, reason, relations);
    }
    system.processes.remove(pid, cell);
    cell.stopAlarm();
    if (hasRelations) {
      ExitOrigin.onExit(cell, relations, reason);
      relations.links().forEach((other, present) -> breakLink(pid, other, reason, pending));
      relations.watchers().forEach((key, watcher) -> notifyWatcher(cell, key, watcher, reason));
      relations.monitors().forEach((ref, target) -> stopWatching(ref, target, pid));
    }
    reportLate(pid);
    if (!cell.isInherited()) {
      failOpenRequests(cell, reason);
      MailboxBacklog backlog = cell.mailbox().backlog;
      if (backlog != null) {
        backlog.bytes.close();
      }
    }
    if (cell.isTraced()) {
      cell.trace(new TraceEvent.Ended(pid, reason));
    }
    cell.runner().ended(cell, reason);
  }

  private void free(ProcessCell cell, ExitReason reason, Relations relations) {
    Pid pid = cell.pid();
    relations.names().forEach((name, present) -> system.names.release(name, cell));
    relations
        .hooks()
        .forEach((hook, present) -> system.guarded("exit hook", () -> hook.onExit(pid, reason)));
    relations.held().forEach((in, keys) -> system.guarded("keys", () -> in.release(pid, keys)));
    relations.aliases().forEach((alias, present) -> system.aliases.remove(alias));
  }

  private void breakLink(Pid from, Pid other, ExitReason reason, Cascade pending) {
    if (system.isHere(other)) {
      system.find(other).ifPresent(cell -> linkBroken(cell, from, reason, pending));
    } else {
      system.remoteLinks.broken(from, other, reason);
    }
  }

  /** Delivers the exit signal of {@code other}, if the two are still linked. */
  void linkBroken(ProcessCell cell, Pid other, ExitReason reason) {
    var pending = new Cascade();
    linkBroken(cell, other, reason, pending);
    drain(pending);
  }

  private static void linkBroken(ProcessCell cell, Pid other, ExitReason reason, Cascade pending) {
    boolean isFatal = !(reason instanceof ExitReason.Normal || reason instanceof ExitReason.Moved);
    if (cell.linkBroken(other, reason) && isFatal) {
      pending.add(new PendingExit(cell, reason));
    }
  }

  /** Delivers an explicit exit signal. */
  void signal(ProcessCell cell, Pid from, ExitReason reason) {
    boolean own = from.equals(cell.pid());
    if (!own) {
      ExitOrigin.onAddressed(cell, reason);
    }
    if (reason instanceof ExitReason.Killed) {
      terminate(cell, reason);
    } else if (cell.trapsExits()) {
      cell.offerSystem(new Signal.Exit(from, reason, false));
    } else if (own || !(reason instanceof ExitReason.Normal)) {
      terminate(cell, reason);
    }
  }

  void stop(ProcessCell cell, Signal.Stop stop) {
    if (cell.runner() instanceof ReactorRunner) {
      ExitOrigin.onAddressed(cell, stop.reason());
      cell.offerSystem(stop);
    } else {
      signal(cell, stop.from(), stop.reason());
    }
  }

  private void notifyWatcher(ProcessCell cell, Object key, Object watcher, ExitReason reason) {
    switch (watcher) {
      case Request request -> request.serverEnded(cell.pid(), request.reasonFor(reason));
      case Watcher(ProcessCell local, Destination object, boolean isCall) when local != null ->
          system.linker.monitorFired(local, (Ref) key, reason);
      case Watcher(ProcessCell absent, Destination object, boolean isCall) ->
          system.gateway.sendDown(
              cell.pid(), new Signal.Down((Ref) key, object, isCall ? forCall(reason) : reason));
      default -> throw new IllegalStateException("invariant: unknown watcher " + watcher);
    }
  }

  /**
   * The exit reason for a call that may have run. A link to a dead process ends a server with
   * {@code NoProcess}, which would tell the caller that it is safe to repeat the call.
   */
  static ExitReason forCall(ExitReason reason) {
    return reason instanceof ExitReason.NoProcess
        ? new ExitReason.Crashed("the server exited with NoProcess", reason)
        : reason;
  }

  void stopWatching(Ref ref, MonitorTarget target, Pid watcher) {
    ProcessCell local = target.local();
    if (local == null) {
      system.gateway.unwatch(ref, watcher);
    } else {
      local.removeWatcher(ref);
    }
  }

  private void failOpenRequests(ProcessCell cell, ExitReason reason) {
    if (!(reason instanceof ExitReason.Moved)) {
      cell.mailbox()
          .peekClosed(
              item -> {
                if (item instanceof Request request) {
                  request.serverEnded(cell.pid(), ExitReason.noProcess());
                }
              });
    }
    Request open = cell.runner().current();
    if (open != null) {
      open.serverEnded(cell.pid(), forCall(reason));
    }
  }

  /** The caller has made sure that the process no longer reads its mailbox. */
  private void forwardMailbox(ProcessCell cell, Pid to) {
    List<Object> queued = new ArrayList<>();
    cell.mailbox().peekClosed(queued::add);
    queued.removeIf(item -> !Successor.isInherited(item));
    for (Object item : queued) {
      switch (item) {
        case Request request -> request.follow(to);
        // The monitor ends with this process; the caller then monitors the new one.
        case Signal.Message call -> forward(cell, to, call.withMonitor(null));
        case Boundary.Own own -> forward(cell, to, own.body());
        default -> forward(cell, to, item);
      }
    }
  }

  /** It cannot wait for a link, because other senders wait for the move. */
  private void forward(ProcessCell cell, Pid to, Object message) {
    if (system.isHere(to)) {
      system.onUnseen(system.sender.sendNow(to, to, message));
    } else {
      Boundary boundary = cell.boundary();
      Pid from =
          boundary == null ? cell.pid() : new Pid(system.node(), boundary.forwardingSerial());
      system.onUnseen(system.router.forward(from, to, Signal.Message.of(message), 1));
    }
  }

  private void watchForZombie(ProcessCell cell, ExitReason reason, Optional<Object> label) {
    Pid pid = cell.pid();
    if (cell.thread().filter(thread -> !thread.equals(Thread.currentThread())).isEmpty()) {
      system.holders.returned(pid);
      return;
    }
    system.holders.killed(
        pid,
        new ProcessHolders.Code(() -> cell.label(label) + " " + pid, cell::thread),
        reason.getClass().getSimpleName(),
        zombie -> {
          String names = zombie.names().isEmpty() ? "" : ", the owner of " + zombie.names();
          system.report(new ProcessReport.Zombie(pid, cell.label(label) + names, zombie.stack()));
        });
  }

  /** Called when the code of a dead process has returned. */
  void codeReturned(ProcessCell cell) {
    system.holders.returned(cell.pid());
    cell.stopAlarm();
  }

  /** Converts an exception of a process's code to an exit reason, and reports a crash. */
  static ExitReason reasonFor(ProcessCell cell, Throwable thrown) {
    return switch (thrown) {
      case ProcessExit exit -> exit.reason();
      case ProcessExited processExited when !cell.isAlive() -> ExitReason.killed();
      case InterruptedException e -> ExitReason.killed();
      default -> crash(cell, thrown);
    };
  }

  static ExitReason crash(ProcessCell cell, Throwable thrown) {
    var reason = new ExitReason.Crashed(String.valueOf(thrown), detailOf(thrown));
    if (cell.isAlive()) {
      var report =
          new ProcessReport.Crashed(
              cell.pid(), cell.label(), reason, cell.ancestors(), cell.runner().callers(), thrown);
      cell.system().report(report);
    }
    return reason;
  }

  private static @Nullable Object detailOf(Throwable thrown) {
    try {
      return thrown instanceof CrashDetail typed ? typed.detail() : null;
    } catch (RuntimeException e) {
      // A broken detail must not hide the crash.
      return null;
    }
  }

  /** The exit that completed a {@link Request#watch}, if any. */
  static Optional<ExitReason> reasonOf(Request.Outcome outcome) {
    return switch (outcome) {
      case Request.Outcome.ServerEnded(var server, ExitReason reason) -> Optional.of(reason);
      case Request.Outcome.Refused(SendResult.ConnectionLost(NodeName lost)) ->
          Optional.of(new ExitReason.NoConnection(lost));
      default -> Optional.empty();
    };
  }

  record RequestWatch(ProcessRuntime system, Pid target, Request request) implements ExitWatch {

    @Override
    public Optional<ExitReason> await(Duration timeout) {
      return request.awaitFor(timeout).flatMap(Exits::reasonOf);
    }

    @Override
    public Optional<ExitReason> reason() {
      return request.outcome().flatMap(Exits::reasonOf);
    }

    @Override
    public void whenExited(Consumer<ExitReason> action) {
      request.whenDone(outcome -> reasonOf(outcome).ifPresent(action));
    }

    @Override
    public void notifyOnExit(Pid process) {
      ProcessCell cell = system.find(process).orElse(null);
      if (cell != null) {
        whenExited(reason -> notify(cell, reason));
      }
    }

    /** A watch that began during the exit must not overtake the link, which has the reason. */
    private void notify(ProcessCell cell, ExitReason reason) {
      boolean linkWillTell =
          reason instanceof ExitReason.NoProcess
              && system.isHere(target)
              && cell.trapsExits()
              && cell.isLinkedTo(target);
      if (!linkWillTell) {
        cell.offerSystem(new Signal.Exit(target, reason, true));
      }
    }

    @Override
    public void cancel() {
      request.cancel();
    }
  }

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
}
