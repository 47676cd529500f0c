package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.hook.PendingMonitor;
import io.roster.core.internal.process.Relations.MonitorTarget;
import io.roster.core.internal.process.Relations.Watcher;
import io.roster.core.naming.Via;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions.StartRelations;
import io.roster.core.signal.ExitReason;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates and removes the links and monitors of local processes. Thread-safe. Each operation
 * updates one side, then the other, then checks the first again. It never holds both locks.
 */
final class Linker {

  private final ProcessRuntime system;

  Linker(ProcessRuntime system) {
    this.system = system;
  }

  void attachChild(ProcessCell starter, Pid child, StartRelations wanted) {
    if (wanted.linked()) {
      link(starter, child);
    }
    wanted.monitor().ifPresent(ref -> monitor(starter, ref, child, child, false));
  }

  void link(ProcessCell cell, Pid other) {
    Pid pid = cell.pid();
    if (other.equals(pid)) {
      return;
    }
    // Continue even if this process is dead, so that the other gets its exit signal.
    var unused = cell.addLink(other);
    if (!system.isHere(other)) {
      system.remoteLinks.link(cell, other);
      return;
    }
    Optional<ProcessCell> peer = system.find(other).filter(found -> found.addLink(pid));
    if (peer.isEmpty()) {
      system.exits.afterRelease(
          other, () -> system.exits.linkBroken(cell, other, ExitReason.noProcess()));
    } else {
      // The process may have exited before the peer recorded the link.
      cell.exited().ifPresent(reason -> system.exits.linkBroken(peer.get(), pid, reason));
    }
  }

  void unlink(ProcessCell cell, Pid other) {
    if (!system.isHere(other)) {
      system.remoteLinks.unlink(cell, other);
    } else if (cell.removeLink(other)) {
      system.find(other).ifPresent(peer -> peer.unlinkedBy(cell));
    }
  }

  Ref monitor(ProcessCell watcher, Destination target) {
    return monitor(watcher, newRef(), target, target, false);
  }

  Ref monitor(ProcessCell watcher, Via via) {
    var name = new Named(via.name(), system.node().name());
    var finder = system.findExtension(PendingMonitor.Finder.class);
    boolean mayLag = finder != null && finder.registry().equals(via.registry());
    Pid owner = via.registry().whereis(via.name()).orElse(system.outside);
    return monitor(watcher, newRef(), name, owner, mayLag);
  }

  private Ref newRef() {
    return new Ref(system.node(), system.nextId());
  }

  private Ref monitor(
      ProcessCell watcher, Ref ref, Destination object, Destination at, boolean mayLag) {
    system.onEffect();
    var target = new MonitorTarget(object, resolve(at).orElse(null), mayLag);
    watcher.update(it -> it.addMonitor(ref, target));
    watch(watcher, ref, target, at);
    return ref;
  }

  /** Delivers a {@code Down}, unless the monitor is by name and the process has only moved. */
  void monitorFired(ProcessCell watcher, Ref ref, ExitReason reason) {
    if (!(reason instanceof ExitReason.Moved(Pid to) && retarget(watcher, ref, to))) {
      watcher.monitorFired(ref, reason);
    }
  }

  /** Points a monitor by name at {@code to}. Returns false for other monitors and removed ones. */
  private boolean retarget(ProcessCell watcher, Ref ref, Pid to) {
    Optional<MonitorTarget> target = watcher.moveMonitor(ref, resolve(to).orElse(null));
    target.ifPresent(it -> watch(watcher, ref, it, to));
    return target.isPresent();
  }

  /** The monitor has found no process at {@code at}. One by a global name searches, once. */
  void monitorMissed(ProcessCell watcher, Ref ref, Destination at) {
    var target = watcher.withRelations(it -> Optional.ofNullable(it.monitors().get(ref)));
    var finder = system.findExtension(PendingMonitor.Finder.class);
    if (finder != null
        && target.orElse(null) instanceof MonitorTarget(Named named, var local, boolean mayLag)
        && mayLag
        && at instanceof Pid pid) {
      Optional<Pid> gone = Optional.of(pid).filter(it -> !it.equals(system.outside));
      Consumer<Optional<Pid>> retarget = it -> retarget(watcher, ref, it.orElse(system.outside));
      finder.search().accept(new PendingMonitor(watcher, retarget, named.name(), gone));
    } else {
      watcher.monitorFired(ref, ExitReason.noProcess());
    }
  }

  private void watch(ProcessCell watcher, Ref ref, MonitorTarget target, Destination at) {
    ProcessCell cell = target.local();
    Optional<ExitReason> late;
    if (cell != null) {
      late = cell.addWatcher(ref, new Watcher(watcher, target.object(), false));
    } else if (system.isHere(at)) {
      late = Optional.of(reasonForAbsent(at));
    } else {
      SendResult sent = system.gateway.watch(ref, at, watcher.pid(), watcher);
      late =
          sent instanceof SendResult.Delivered
              ? Optional.empty()
              : Optional.of(new ExitReason.NoConnection(at.nodeName()));
    }
    late.ifPresent(
        reason ->
            system.exits.afterRelease(
                cell == null ? at : cell.pid(),
                () -> {
                  if (reason instanceof ExitReason.NoProcess) {
                    monitorMissed(watcher, ref, at);
                  } else {
                    monitorFired(watcher, ref, reason);
                  }
                }));
    // The monitor may have been removed before the target recorded it.
    if (!watcher.withRelations(it -> it.monitors().containsKey(ref))) {
      system.exits.stopWatching(ref, target, watcher.pid());
    }
  }

  /** Resolves a pid, name or alias to a live local process. */
  Optional<ProcessCell> resolve(Destination target) {
    return target instanceof Alias alias ? system.aliases.owner(alias) : system.find(target);
  }

  ExitReason reasonForAbsent(Destination target) {
    return system
        .movedTo(target)
        .<ExitReason>map(ExitReason.Moved::new)
        .orElseGet(ExitReason::noProcess);
  }
}
