package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.collection.CompactMap;
import io.roster.core.internal.process.Relations.MonitorTarget;
import io.roster.core.internal.process.Relations.Watcher;
import io.roster.core.internal.scheduler.Activity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds dangling links, monitors, names, aliases and timers. Locks one process at a time. */
final class Audit {

  private final ProcessRuntime system;
  private final List<String> findings = new ArrayList<>();
  private int alarms;

  Audit(ProcessRuntime system) {
    this.system = system;
  }

  List<String> run() {
    system.processes.all().forEach(this::check);
    // The count is meaningful only if nothing else uses these timers.
    if (!system.waits.equals(system.timers())
        && alarms + system.backlogTimers.sum() < system.waits.pending()) {
      findings.add(system.waits.pending() + " wait timers are pending, expected " + alarms);
    }
    system.names.audit(findings::add);
    system.aliases.audit(findings::add);
    return List.copyOf(findings);
  }

  private void check(ProcessCell cell) {
    if (!cell.isAlive()) {
      report(cell, "is dead but still in the process table");
      return;
    }
    if (cell.hasAlarmSet()) {
      alarms++;
    }
    check(cell, "link", Relations::links, (peer, present) -> isLinked(peer, cell));
    check(cell, "monitor", Relations::monitors, Audit::isMonitored);
    check(cell, "watcher", Relations::watchers, Audit::isWaiting);
    check(cell, "name", Relations::names, (name, present) -> system.names.isHeldBy(name, cell));
    check(cell, "alias", Relations::aliases, (alias, present) -> system.aliases.isActive(alias));
    long timers = system.timedSends.countLeaked(cell.pid());
    if (timers > 0) {
      report(cell, "retains " + timers + " finished timers");
    }
  }

  private <K, V> void check(
      ProcessCell cell,
      String kind,
      Function<Relations, CompactMap<K, V>> table,
      BiPredicate<K, V> isValid) {
    for (var entry : cell.withRelations(it -> table.apply(it).toMap()).entrySet()) {
      if (!isValid.test(entry.getKey(), entry.getValue())) {
        report(cell, "has a dangling " + kind + ": " + entry.getKey());
      }
    }
  }

  private boolean isLinked(Pid peer, ProcessCell cell) {
    ProcessCell local = system.find(peer).orElse(null);
    return local == null
        ? !system.isHere(peer)
        : local.withRelations(it -> it.links().containsKey(cell.pid()));
  }

  private static boolean isMonitored(Ref ref, MonitorTarget target) {
    ProcessCell local = target.local();
    return local == null || local.withRelations(it -> it.watchers().containsKey(ref));
  }

  private static boolean isWaiting(Object key, Object watcher) {
    return switch (watcher) {
      case Request request -> !request.isDone();
      case Watcher(ProcessCell local, var object, var isCall) when local != null ->
          key instanceof Ref ref && local.withRelations(it -> it.monitors().containsKey(ref));
      default -> true;
    };
  }

  private void report(ProcessCell cell, String problem) {
    findings.add(cell.pid() + " " + cell.label() + " " + problem);
  }

  Activity activity() {
    long progress = system.processes.size();
    var busy = new ArrayList<Activity.Busy>();
    for (ProcessCell cell : system.processes.all()) {
      Optional<Thread> thread = cell.thread();
      Object blocker = thread.map(LockSupport::getBlocker).orElse(null);
      if (cell.isActive() && !awaitsProcess(blocker)) {
        boolean isParked = !cell.equals(blocker) && thread.filter(Audit::isParked).isPresent();
        busy.add(new Activity.Busy(cell.pid(), cell.runner().handled(), isParked));
      }
      progress += 1_000_003 * cell.pid().serial() + cell.runner().handled();
    }
    return new Activity(progress, system.exits.isFinishing(), busy);
  }

  private static boolean awaitsProcess(@Nullable Object blocker) {
    return (blocker instanceof Request request && !request.isDone())
        || (blocker instanceof StartPromise<?> start && start.outcome().isEmpty());
  }

  private static boolean isParked(Thread thread) {
    Thread.State state = thread.getState();
    return state == Thread.State.WAITING
        || state == Thread.State.TIMED_WAITING
        || (!thread.isVirtual() && thread.getName().startsWith("job@") && isInIo(thread));
  }

  /** A virtual thread would be parked instead. */
  private static boolean isInIo(Thread platform) {
    StackTraceElement[] stack = platform.getStackTrace();
    return stack.length > 0
        && stack[0].isNativeMethod()
        && stack[0].getClassName().startsWith("sun.nio.ch.");
  }
}
